#include "sim/days/situations.hpp"

#include "sim/days/launches.hpp"
#include "sim/days/oracle.hpp"

#include <algorithm>

namespace durability::test::days {
namespace {

using Situations = std::map<std::string_view, bool>;

Situations due_situations(const Plan& plan, const Timeline& timeline) {
    const std::vector<DueValue> values = due_values(plan, timeline);
    const auto is_due = [&](const auto& applies) {
        return std::ranges::any_of(values, [&](const DueValue& value) {
            return applies(timeline.subscribers[value.subscriber]);
        });
    };
    using Life = const EndpointLife&;
    return {{"value due to Fast DDS",
             is_due([](Life to) { return to.node.vendor == vendor::eprosima; })},
            {"value due to Cyclone DDS",
             is_due([](Life to) { return to.node.vendor == vendor::eclipse; })},
            {"value due on tf_static", is_due([](Life to) { return has_frames(to.topic); })},
            {"value due on robot_description",
             is_due([](Life to) { return to.topic == "/robot_description"; })},
            {"value due in a container",
             is_due([](Life to) { return to.node.placement.is_in_container; })},
            {"value due to a confined node",
             is_due([](Life to) { return to.node.placement.confinement != Confinement::none; })}};
}

// A latched publisher that has published, and another endpoint of its topic that outlives it.
Situations ending_situations(const Timeline& timeline) {
    using Life = const EndpointLife&;
    const auto with = [&](const std::vector<EndpointLife>& others, const auto& applies) {
        return std::ranges::any_of(timeline.publishers, [&](Life ended) {
            return ended.qos.is_latched && !ended.messages.empty() &&
                   std::ranges::any_of(others, [&](Life other) {
                       return other.topic == ended.topic && other.life.to > ended.life.to &&
                              applies(ended, other);
                   });
        });
    };
    const auto is_late = [](Life ended, Life other) {
        return other.qos.is_latched && other.life.from > ended.life.to;
    };
    const auto across = [](Confinement confinement) {
        return [confinement](Life ended, Life other) {
            return ended.crashed && ended.node.placement.host != other.node.placement.host &&
                   ended.node.placement.confinement == confinement;
        };
    };
    const auto& subscribers = timeline.subscribers;
    const auto& publishers = timeline.publishers;
    return {{"late subscriber after a clean exit",
             with(subscribers,
                  [&](Life ended, Life other) { return !ended.crashed && is_late(ended, other); })},
            {"late subscriber after a tool",
             with(subscribers,
                  [&](Life ended, Life other) {
                      return ended.node.is_tool() && is_late(ended, other);
                  })},
            {"crash with a volatile subscriber",
             with(subscribers,
                  [](Life ended, Life other) { return ended.crashed && !other.qos.is_latched; })},
            {"crash with a subscriber present",
             with(subscribers,
                  [](Life ended, Life other) {
                      return ended.crashed && other.life.overlaps(ended.life);
                  })},
            {"crash with a remote subscriber", with(subscribers, across(Confinement::none))},
            {"crash under ROS_LOCALHOST_ONLY with a remote subscriber",
             with(subscribers, across(Confinement::localhost_only))},
            {"crash under range LOCALHOST with a remote subscriber",
             with(subscribers, across(Confinement::discovery_range))},
            {"crash with another publisher",
             with(publishers,
                  [](Life ended, Life other) {
                      return ended.crashed && other.node.name != ended.node.name;
                  })},
            {"crash and respawn", with(publishers, [&](Life ended, Life other) {
                 return ended.crashed && other.node.name == ended.node.name &&
                        is_late(ended, other);
             })}};
}

// A crashed publisher of a launch, and a late subscriber beside it.
Situations launch_situations(const Plan& plan, const Timeline& timeline) {
    const Launches launches(plan, timeline);
    Situations found{{"late subscriber while the launch runs", false},
                     {"late subscriber after an untidy stop", false},
                     {"late subscriber after an untidy stop in a container", false}};
    for (const EndpointLife& ended : timeline.publishers) {
        if (!ended.crashed || ended.messages.empty() || launches.is_alone(ended.process)) continue;
        for (const EndpointLife& late : timeline.subscribers) {
            if (late.topic != ended.topic || !late.qos.is_latched ||
                late.life.from <= ended.life.to || late.node.placement != ended.node.placement)
                continue;
            if (!launches.has_ended(ended, late.life.from)) {
                found["late subscriber while the launch runs"] = true;
            } else if (ended.node.placement.is_in_container) {
                found["late subscriber after an untidy stop in a container"] = true;
            } else {
                found["late subscriber after an untidy stop"] = true;
            }
        }
    }
    return found;
}

// What decides the cover of a process that had no other one in its launch.
std::string_view situation_of_lone(const Launches& launches,
                                   const Timeline& timeline,
                                   const EndpointLife& ended,
                                   Duration time) {
    const bool has_ended = launches.has_ended(ended, time);
    const auto launcher = launches.launcher(ended.process, true);
    if (!launcher) {
        if (has_ended) return "no companion is left";
        return launches.companions(ended.process, false).empty() ? "no companions"
                                                                 : "a companion runs";
    }
    const Duration launcher_end = timeline.processes[*launcher].to;
    if (launcher_end > time) return "the launcher runs";
    if (launches.has_crashed(*launcher)) return "the launcher has died";
    if (launcher_end < ended.life.to) return "the launcher has exited first";
    return has_ended ? "the launcher's exit ends a cover" : "the launcher's exit leaves a map";
}

}  // namespace

std::set<std::string_view> lone_situations(const Plan& plan) {
    const Timeline timeline(plan, plan.steps);
    const Launches launches(plan, timeline);
    const std::vector<DueValue> due = due_values(plan, timeline);
    std::set<std::string_view> found;
    for (const EndpointLife& ended : timeline.publishers) {
        if (!ended.crashed || ended.messages.empty() || !launches.is_alone(ended.process)) continue;
        const auto late = std::ranges::find_if(timeline.subscribers, [&](const EndpointLife& one) {
            return one.topic == ended.topic && one.qos.is_latched &&
                   one.life.from > ended.life.to && one.node.placement == ended.node.placement;
        });
        if (late == timeline.subscribers.end()) continue;
        const bool is_due = std::ranges::any_of(due, [&](const DueValue& value) {
            return value.message.value == ended.messages.back();
        });
        if (is_due || launches.has_ended(ended, late->life.from))
            found.insert(situation_of_lone(launches, timeline, ended, late->life.from));
    }
    return found;
}

Situations situations_of(const Plan& plan, const Trace& without) {
    const Timeline timeline(plan, without.steps);
    const auto has = [&](Action action) {
        return std::ranges::count(plan.steps, action, &Step::action) > 0;
    };
    const auto is_received = [&](const auto& applies) {
        return std::ranges::any_of(without.received, [&](const auto& received) {
            return std::ranges::any_of(received, applies);
        });
    };
    const auto waited = [&](const Reception& one) {
        const EndpointLife& publisher =
            timeline.publishers[plan.messages.at(one.message.value).publisher];
        return publisher.node.is_tool() &&
               timeline.published[one.message.value] > publisher.life.from + 1s;
    };
    const auto crashed_unseen = [&](const EndpointLife& one) {
        return one.crashed && any_overlaps(timeline.link_down, {one.life.to, one.life.to});
    };
    const auto is_long = [](const Period& outage) {
        return outage.to - outage.from > default_lease(vendor::eclipse);
    };
    Situations all{
        {"messages and no crash",
         !has(Action::crash) && is_received([](const Reception&) { return true; })},
        {"message of a tool that waited", is_received(waited)},
        {"two daemons", plan.has_daemon[0] && plan.has_daemon[1]},
        {"daemon restart", has(Action::start_daemon)},
        {"crash while the link is down", std::ranges::any_of(timeline.publishers, crashed_unseen)},
        {"link down for longer than a lease", std::ranges::any_of(timeline.link_down, is_long)}};
    all.merge(due_situations(plan, timeline));
    all.merge(ending_situations(timeline));
    all.merge(launch_situations(plan, timeline));
    return all;
}

}  // namespace durability::test::days
