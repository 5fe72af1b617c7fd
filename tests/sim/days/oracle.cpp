#include "sim/days/oracle.hpp"

#include "sim/days/launches.hpp"

#include <algorithm>
#include <optional>
#include <span>

namespace durability::test::days {
namespace {

// A running daemon learns of an endpoint or a message on its own host within this time.
constexpr Duration time_to_record = 200ms;
// A sent message reaches the application on the same host within this time.
constexpr Duration time_in_flight = 2ms;
// A sample that the daemon has decided on is sent within this time.
constexpr Duration time_to_send = 50ms;
// A daemon that starts has heard every participant's periodic announcement after this time.
constexpr Duration time_to_rediscover = 4s;
// A late subscriber gets a due value within this time, which includes any packaged `hold`.
constexpr Duration time_to_serve = 4s;
// A daemon probes a topic's subscribers within this time of each message.
constexpr Duration time_to_probe = 800ms;
// A daemon takes over its host's subscribers when the other daemon has been silent for this long.
constexpr Duration time_to_fail_over = 800ms;
// An ended node's kept map waits this long for the first map of a live publisher.
constexpr Duration time_for_first_map = 10s;
// A daemon waits 30 ms for the multicast of a confined process before it talks to that process.
constexpr Duration time_to_classify = 31ms;
// The clocks of two hosts that seem to agree can differ by this much.
constexpr Duration clock_error = 100ms;

// Messages without frames always concern the same thing.
bool concern_the_same(const RosMessage& one, const RosMessage& other) {
    return one.frames.empty() ||
           std::ranges::find_first_of(one.frames, other.frames) != one.frames.end();
}

bool is_part_of(const RosMessage& part, const RosMessage& whole) {
    return part.value == whole.value && part.frames.empty() == whole.frames.empty() &&
           std::ranges::all_of(part.frames, [&](const std::string& frame) {
               return std::ranges::count(part.frames, frame) ==
                      std::ranges::count(whole.frames, frame);
           });
}

// One message for each frame, or the message itself.
std::vector<RosMessage> split_by_frame(const RosMessage& message) {
    if (message.frames.empty()) return {message};
    std::vector<RosMessage> parts;
    parts.reserve(message.frames.size());
    for (const std::string& frame : message.frames)
        parts.push_back({message.value, {frame}});
    return parts;
}

// Whether the subscriber already holds each part of `received[index]`, so that nothing changes.
bool is_current(std::span<const Reception> received, std::size_t index) {
    const auto before = received.first(index);
    return std::ranges::all_of(
        split_by_frame(received[index].message), [&](const RosMessage& part) {
            const auto last =
                std::find_if(before.rbegin(), before.rend(), [&](const Reception& one) {
                    return concern_the_same(part, one.message);
                });
            return last != before.rend() && !last->daemon && last->message.value == part.value;
        });
}

// Whether `received[index]` replaces a daemon's value by the one that the subscriber has, or is
// about to get, from its publisher.
bool is_as_without_daemon(std::span<const Reception> received, std::size_t index) {
    const Reception& extra = received[index];
    const auto is_direct_copy = [&](const Reception& one) {
        return !one.daemon && one.message.value == extra.message.value &&
               one.at < extra.at + time_to_rediscover;
    };
    if (index == 0 || !received[index - 1].daemon ||
        received[index - 1].message.value == extra.message.value)
        return false;
    return (index > 1 && is_direct_copy(received[index - 2])) ||
           (index + 1 < received.size() && is_direct_copy(received[index + 1]));
}

bool is_latched_node(const EndpointLife& endpoint) {
    return endpoint.qos.is_latched && !endpoint.node.is_tool();
}

bool is_map(const std::string& topic) {
    return topic == "/map" || topic == "/robot_description";
}

// No limit excuses a stale command.
void refuse_excuses_for_commands(const Plan& plan, std::vector<Finding>& findings) {
    for (Finding& finding : findings) {
        if (is_description(plan.subscribers[finding.subscriber].topic)) continue;
        if (finding.fault == Fault::unseen_newer) finding.fault = Fault::outdated;
        if (finding.fault == Fault::unseen_end) finding.fault = Fault::stale_end;
    }
}

void refuse_unreported_resends(const Plan& plan,
                               const Trace& with,
                               std::vector<Finding>& findings) {
    for (Finding& finding : findings) {
        if (finding.fault == Fault::overheard &&
            !with.overheard_resends.contains("rt" + plan.subscribers[finding.subscriber].topic))
            finding.fault = Fault::to_volatile;
    }
}

// The rules of crash cover or of kept topics, applied to one day.
class DayRules {
  public:
    DayRules(const Plan& plan,
             const Timeline& timeline,
             Rules rules,
             std::set<std::string> unverified_orders = {})
        : plan_(plan),
          timeline_(timeline),
          launches_(plan, timeline),
          is_kept_(rules == Rules::keep),
          unverified_orders_(std::move(unverified_orders)) {}

    // `received[index]` came from a daemon.
    [[nodiscard]] std::optional<Fault> check_extra(const EndpointLife& subscriber,
                                                   std::span<const Reception> received,
                                                   std::size_t index) const {
        const Reception& extra = received[index];
        const std::uint32_t value = extra.message.value;
        if (published(value) > extra.at) return Fault::invented;
        const Message& original = plan_.messages[value];
        const EndpointLife& publisher = timeline_.publishers[original.publisher];
        if (publisher.topic != subscriber.topic || !is_part_of(extra.message, original.content))
            return Fault::invented;
        if (!subscriber.qos.is_latched)
            return is_overheard(subscriber, publisher, extra) ? Fault::overheard
                                                              : Fault::to_volatile;
        if (!could_discover(subscriber, publisher)) return Fault::bridged;
        if (is_kept_) return check_kept(subscriber, publisher, received, index);
        if (publisher.node.is_tool()) return Fault::of_tool;
        if (is_command(publisher.topic)) return Fault::of_command;
        if (!is_description(subscriber.topic) && extra.daemon != subscriber.node.placement.host)
            return Fault::to_other_host;
        if (is_follow_up(subscriber, publisher, received, index)) {
            const auto order = check_order(subscriber, publisher, received.first(index + 1), index);
            return order == Fault::outdated && !is_as_without_daemon(received, index)
                       ? Fault::outdated
                       : Fault::followed_up;
        }
        if (const auto fault = check_cover(publisher, extra.at)) return fault;
        if (is_premature(subscriber, publisher, extra)) return Fault::premature;
        if (is_replaced(publisher, extra.message)) return Fault::not_last;
        const auto order = check_order(subscriber, publisher, received, index);
        if (order && !is_known_limit(*order)) return order;
        if (is_superseded(publisher, extra)) return Fault::superseded;
        if (order) return order;
        if (is_cut_off(subscriber, publisher, {publisher.node_started, publisher.life.to}))
            return Fault::across_outage;
        return std::nullopt;
    }

    // Whether the subscriber ends with a part of `received[index]`, which came from a daemon,
    // although it has had a newer value.
    [[nodiscard]] std::optional<Fault> check_end(const EndpointLife& subscriber,
                                                 std::span<const Reception> received,
                                                 std::size_t index) const {
        const Reception& extra = received[index];
        const Duration end = std::min(subscriber.life.to, plan_.length) - time_to_serve;
        if (extra.at > end || is_current(received, index) ||
            (!is_kept_ && is_as_without_daemon(received, index)))
            return std::nullopt;
        for (const RosMessage& part : split_by_frame(extra.message)) {
            const auto concerns = [&](const Reception& one) {
                return concern_the_same(part, one.message);
            };
            if (std::ranges::any_of(received.subspan(index + 1), concerns)) continue;
            for (const Reception& earlier : received.first(index)) {
                const std::uint32_t value = earlier.message.value;
                if (!concerns(earlier) || published(value) <= published(part.value)) continue;
                if (has_outlived(extra, value)) continue;
                if (is_unverified(extra, value)) return Fault::unverified_order;
                if (are_concurrent(part.value, value)) return Fault::concurrent;
                return why_stale(subscriber, extra, value, end);
            }
        }
        return std::nullopt;
    }

    // When a value that is due must have reached the subscriber.
    [[nodiscard]] Duration deadline(const EndpointLife& subscriber) const {
        const Period wait{subscriber.life.from, discovered(subscriber) + time_to_serve};
        const bool awaits_map =
            std::ranges::any_of(timeline_.publishers, [&](const EndpointLife& other) {
                return is_kept_ && other.topic == subscriber.topic && is_map(other.topic) &&
                       other.messages.empty() && other.life.overlaps(wait);
            });
        // After a link has returned, the daemon searches for the publishers behind it, and then
        // sends.
        const bool follows_outage =
            std::ranges::any_of(timeline_.link_down, [&](const Period& down) {
                return wait.overlaps({down.to, down.to + time_to_record});
            });
        return wait.to + (awaits_map ? time_for_first_map : 0s) +
               (follows_outage ? time_to_send : 0s);
    }

    // The parts of the last message of `publisher` that `subscriber` must get.
    [[nodiscard]] std::vector<RosMessage> due(const EndpointLife& subscriber,
                                              const EndpointLife& publisher) const {
        if (!is_kept_ && is_command(publisher.topic)) return {};
        if (publisher.messages.empty() || publisher.topic != subscriber.topic) return {};
        if (!is_latched_node(publisher) || !is_latched_node(subscriber)) return {};
        if (publisher.node.placement != subscriber.node.placement) return {};
        const Period wait{subscriber.life.from, deadline(subscriber)};
        if (wait.from <= publisher.life.to || !subscriber.life.contains(wait)) return {};
        const std::size_t last = publisher.messages.back();
        if (published(last) + time_to_record > publisher.life.to) return {};
        if (!daemon_watched(publisher, wait.to)) return {};
        if (is_kept_ ? is_left_in_doubt(subscriber) || may_be_vetoed(subscriber, publisher)
                     : !is_covered(publisher, wait))
            return {};
        if (!is_kept_ && !is_description(subscriber.topic) && meets_unnamed(subscriber)) return {};

        std::vector<RosMessage> parts = split_by_frame(plan_.messages[last].content);
        for (const EndpointLife& other : timeline_.publishers) {
            if (&other == &publisher || other.topic != publisher.topic) continue;
            std::erase_if(parts, [&](const RosMessage& part) {
                return may_replace(other, publisher, part, wait);
            });
        }
        return parts;
    }

  private:
    [[nodiscard]] bool is_kept_map(const EndpointLife& publisher) const {
        return is_kept_ && is_map(publisher.topic);
    }

    [[nodiscard]] std::optional<Fault> check_kept(const EndpointLife& subscriber,
                                                  const EndpointLife& publisher,
                                                  std::span<const Reception> received,
                                                  std::size_t index) const {
        if (is_premature(subscriber, publisher, received[index])) return Fault::premature;
        if (is_kept_map(publisher) && is_outranked(subscriber, publisher, received[index]))
            return Fault::superseded;
        return publisher.qos.is_latched ? check_order(subscriber, publisher, received, index)
                                        : Fault::not_covered;
    }

    // Whether the message was sent to a sibling before the announcement of `subscriber` could reach
    // the daemon. Only a sibling that has met the publisher gets a resend.
    [[nodiscard]] bool is_overheard(const EndpointLife& subscriber,
                                    const EndpointLife& publisher,
                                    const Reception& extra) const {
        const Duration delay =
            extra.daemon == subscriber.node.placement.host ? Duration{} : plan_.link_delay;
        if (!is_kept_ || subscriber.node.vendor != vendor::eclipse ||
            extra.at > subscriber.life.from + 2 * delay + time_in_flight)
            return false;
        // A process that has lost the daemon's lease can overhear a first history too.
        const auto was_cut_off = [&](const EndpointLife& other) {
            return extra.daemon != other.node.placement.host &&
                   std::ranges::any_of(timeline_.link_down, [&](const Period& down) {
                       return down.overlaps(other.life) && down.from < extra.at;
                   });
        };
        return std::ranges::any_of(timeline_.subscribers, [&](const EndpointLife& other) {
            return other.process == subscriber.process && other.topic == subscriber.topic &&
                   other.qos.is_latched &&
                   (other.life.overlaps(publisher.life) || was_cut_off(other));
        });
    }

    [[nodiscard]] Fault why_stale(const EndpointLife& subscriber,
                                  const Reception& extra,
                                  std::uint32_t newer,
                                  Duration end) const {
        const Duration last_chance = has_volatile_sibling(subscriber, extra.at) ? extra.at : end;
        return could_see(extra.daemon.value_or(0), newer, last_chance) ? Fault::stale_end
                                                                       : Fault::unseen_end;
    }

    // A repeat would reach that subscriber too, so the daemon cannot correct its own value.
    [[nodiscard]] bool has_volatile_sibling(const EndpointLife& subscriber, Duration time) const {
        return subscriber.node.vendor == vendor::eclipse &&
               std::ranges::any_of(timeline_.subscribers, [&](const EndpointLife& other) {
                   return other.process == subscriber.process && other.topic == subscriber.topic &&
                          !other.qos.is_latched && other.life.overlaps({time, time});
               });
    }

    // The subscribers of a Cyclone DDS process get a sample together, so one joins another's wait.
    [[nodiscard]] Duration waits_since(const EndpointLife& subscriber) const {
        Duration since = subscriber.life.from;
        for (const EndpointLife& other : timeline_.subscribers) {
            if (subscriber.node.vendor == vendor::eclipse && other.process == subscriber.process &&
                other.topic == subscriber.topic && other.qos.is_latched &&
                subscriber.life.from < other.life.from + time_for_first_map)
                since = std::min(since, other.life.from);
        }
        return since;
    }

    // Whether a publisher beside the late subscriber was still to publish its first map.
    [[nodiscard]] bool is_premature(const EndpointLife& subscriber,
                                    const EndpointLife& ended,
                                    const Reception& extra) const {
        const Placement& here = subscriber.node.placement;
        if (!is_map(ended.topic) || ended.life.to + time_to_record > subscriber.life.from ||
            extra.daemon != here.host ||
            (is_kept_ && extra.at >= waits_since(subscriber) + time_for_first_map))
            return false;
        return std::ranges::any_of(timeline_.publishers, [&](const EndpointLife& other) {
            return other.topic == ended.topic && other.node.placement == here &&
                   is_latched_node(other) && daemon_watched(other, extra.at) &&
                   other.life.contains({subscriber.life.from - time_to_record, extra.at}) &&
                   (other.messages.empty() || published(other.messages.front()) > extra.at);
        });
    }

    // A live node's map outranks the newer one of an ended node.
    [[nodiscard]] bool has_outlived(const Reception& older, std::size_t newer) const {
        const EndpointLife& survivor =
            timeline_.publishers[plan_.messages[older.message.value].publisher];
        const EndpointLife& ended = timeline_.publishers[plan_.messages[newer].publisher];
        return is_kept_map(survivor) && ended.life.to < std::min(survivor.life.to, older.at);
    }

    // Whether the subscriber came after the end of `ended`, and after a node beside both had shown
    // the daemon a map that is still live, or that it began after that end.
    [[nodiscard]] bool is_outranked(const EndpointLife& subscriber,
                                    const EndpointLife& ended,
                                    const Reception& extra) const {
        const Placement& here = subscriber.node.placement;
        if (ended.life.to + time_to_record > subscriber.life.from || ended.node.placement != here ||
            extra.daemon != here.host)
            return false;
        return std::ranges::any_of(timeline_.publishers, [&](const EndpointLife& other) {
            return other.topic == ended.topic && other.node.placement == here &&
                   is_latched_node(other) && !other.messages.empty() &&
                   daemon_watched(other, extra.at) &&
                   published(other.messages.front()) + time_to_record <=
                       std::min(other.life.to, subscriber.life.from) &&
                   (other.life.to > extra.at || other.life.from > ended.life.to);
        });
    }

    // Fast DDS 2 announces no depth, so each of its transforms lasts until the next of that frame.
    [[nodiscard]] bool is_replaced(const EndpointLife& publisher, const RosMessage& part) const {
        const auto later = std::ranges::find(publisher.messages, part.value) + 1;
        if (part.frames.empty() || publisher.node.vendor != vendor::eprosima)
            return publisher.messages.end() - later >= publisher.qos.depth;
        return std::any_of(later, publisher.messages.end(), [&](std::size_t message) {
            return concern_the_same(part, plan_.messages[message].content);
        });
    }

    // Whether `received[index]` came in one message with a later transform of such a publisher.
    [[nodiscard]] static bool is_joined(const EndpointLife& publisher,
                                        std::span<const Reception> received,
                                        std::size_t index) {
        const Reception& extra = received[index];
        return publisher.node.vendor == vendor::eprosima && !extra.message.frames.empty() &&
               std::ranges::any_of(received, [&](const Reception& other) {
                   return other.daemon == extra.daemon && other.at == extra.at &&
                          other.message.value > extra.message.value &&
                          std::ranges::count(publisher.messages, other.message.value) > 0;
               });
    }

    [[nodiscard]] bool can_learn_status(const EndpointLife& publisher) const {
        return plan_.kernel == World::Kernel::tells_status && plan_.reveals_process_groups &&
               !publisher.node.placement.is_in_container;
    }
    // Whether the daemon has had the time to find the process, and has seen its end.
    [[nodiscard]] bool has_learned_status(const EndpointLife& publisher) const {
        return can_learn_status(publisher) &&
               publisher.node_started + time_to_record <= publisher.life.to &&
               !any_overlaps(
                   timeline_.daemon_down[publisher.node.placement.host],
                   {publisher.life.to - time_to_rediscover, publisher.life.to + time_to_record});
    }
    [[nodiscard]] bool has_failed(const EndpointLife& publisher) const {
        return publisher.crashed != plan_.misleading_ends.contains(publisher.process);
    }
    // Without an exit status, an end without a goodbye is a crash, and a description is covered
    // after any end while its launch runs on.
    [[nodiscard]] bool may_have_failed(const EndpointLife& publisher, Duration time) const {
        if (has_learned_status(publisher)) return has_failed(publisher);
        return publisher.crashed || (can_learn_status(publisher) && has_failed(publisher)) ||
               (is_description(publisher.topic) &&
                launches_.runs_on(publisher.process, {time, time - time_to_send}, false));
    }
    [[nodiscard]] bool must_count_as_failed(const EndpointLife& publisher,
                                            const Period& wait) const {
        if (has_learned_status(publisher)) return has_failed(publisher);
        if (can_learn_status(publisher)) return publisher.crashed && has_failed(publisher);
        return publisher.crashed || (is_description(publisher.topic) &&
                                     launches_.runs_on(publisher.process, wait, true));
    }

    // Whether the daemon may stand in for the publisher at that time.
    [[nodiscard]] std::optional<Fault> check_cover(const EndpointLife& publisher,
                                                   Duration time) const {
        if (time < publisher.life.to || !may_have_failed(publisher, time))
            return Fault::without_crash;
        if (!publisher.qos.is_latched || !plan_.has_daemon[publisher.node.placement.host])
            return Fault::not_covered;
        if (launches_.has_ended(publisher, time - time_to_send)) return Fault::of_ended_launch;
        const auto is_seen_back = [&](const EndpointLife& other) {
            const Duration seen = other.life.from + time_to_record;
            return is_return(publisher, other) && other.qos.is_latched &&
                   other.node.placement == publisher.node.placement &&
                   other.node_started > publisher.life.to &&
                   seen <= std::min(time, other.life.to) && daemon_watched(other, seen);
        };
        if (std::ranges::any_of(timeline_.publishers, is_seen_back)) return Fault::node_is_back;
        return std::nullopt;
    }

    [[nodiscard]] static bool is_return(const EndpointLife& ended, const EndpointLife& other) {
        return other.topic == ended.topic && other.node.name == ended.node.name &&
               other.node.placement.host == ended.node.placement.host &&
               other.life.from >= ended.life.to - time_to_record && &other != &ended;
    }

    // Whether the daemon must stand in for the crashed publisher throughout `wait`.
    [[nodiscard]] bool is_covered(const EndpointLife& publisher, const Period& wait) const {
        if (!must_count_as_failed(publisher, wait)) return false;
        // A container that has gone reports no closed port.
        if (publisher.node.placement.is_in_container && launches_.is_alone(publisher.process) &&
            wait.from < publisher.life.to + default_lease(publisher.node.vendor))
            return false;
        return launches_.lasts(publisher, wait) &&
               std::ranges::none_of(timeline_.publishers, [&](const EndpointLife& other) {
                   return is_return(publisher, other) && other.life.from <= wait.to;
               });
    }

    // A process starts beside the new subscriber, and ends before the daemon can ask for its
    // writers. It may have published a newer command, so crash cover sends none.
    [[nodiscard]] bool meets_unnamed(const EndpointLife& subscriber) const {
        const Period start{subscriber.life.from - time_to_classify,
                           subscriber.life.from + time_to_probe};
        return std::ranges::any_of(timeline_.processes, [&](const Period& life) {
            return life.to - life.from <= time_to_classify && start.overlaps(life);
        });
    }

    [[nodiscard]] Duration published(std::size_t message) const {
        return message < timeline_.published.size() ? timeline_.published[message] : never;
    }

    // The publisher could reach the subscriber, and a daemon has sent another value before.
    [[nodiscard]] static bool is_follow_up(const EndpointLife& subscriber,
                                           const EndpointLife& publisher,
                                           std::span<const Reception> received,
                                           std::size_t index) {
        const RosMessage& extra = received[index].message;
        return publisher.qos.is_latched && publisher.life.overlaps(subscriber.life) &&
               std::ranges::any_of(received.first(index), [&](const Reception& earlier) {
                   return earlier.daemon && earlier.message.value != extra.value &&
                          concern_the_same(earlier.message, extra);
               });
    }

    [[nodiscard]] bool daemon_watched(const EndpointLife& publisher, Duration until) const {
        return !any_overlaps(timeline_.daemon_down[publisher.node.placement.host],
                             {publisher.life.from - time_to_rediscover, until});
    }

    // The link or the other host's daemon fails just after the subscriber's start, while that
    // daemon may wait 2 s for a crashed publisher. The subscriber's own daemon cannot tell whether
    // the other one has served it, and waits, because a second replay would bring older values.
    [[nodiscard]] bool is_left_in_doubt(const EndpointLife& subscriber) const {
        const Period start{subscriber.life.from, subscriber.life.from + 2s + time_to_record};
        const auto begins_then = [&](const Period& outage) {
            return start.contains({outage.from, outage.from});
        };
        const std::size_t other_host = 1 - subscriber.node.placement.host;
        return plan_.has_daemon[0] && plan_.has_daemon[1] &&
               (std::ranges::any_of(timeline_.link_down, begins_then) ||
                std::ranges::any_of(timeline_.daemon_down[other_host], begins_then));
    }

    // The subscriber has existed in an outage of the link in which the publisher has seemed to end.
    // The other host's daemon cannot know that the two have not met.
    [[nodiscard]] bool may_be_vetoed(const EndpointLife& subscriber,
                                     const EndpointLife& publisher) const {
        const std::size_t other_host = 1 - subscriber.node.placement.host;
        const Period unnoticed{publisher.life.to, apparent_life(publisher, other_host).to};
        return plan_.has_daemon.at(other_host) &&
               std::ranges::any_of(timeline_.link_down, [&](const Period& outage) {
                   return outage.overlaps(unnoticed) && subscriber.life.from < outage.to;
               });
    }

    // When the daemon that serves the subscriber has discovered it. If an outage ends too soon for
    // a failover, the other host's daemon needs the subscriber's next periodic announcement.
    [[nodiscard]] Duration discovered(const EndpointLife& subscriber) const {
        const Duration start = subscriber.life.from;
        if (!is_kept_ || !plan_.has_daemon[0] || !plan_.has_daemon[1]) return start;
        for (const Period& outage : timeline_.link_down) {
            if (outage.contains({start, start}) && outage.to < start + time_to_fail_over)
                return outage.to + time_to_rediscover;
        }
        return start;
    }

    [[nodiscard]] static bool could_discover(const EndpointLife& subscriber,
                                             const EndpointLife& publisher) {
        const Placement& here = subscriber.node.placement;
        const Placement& there = publisher.node.placement;
        if (here.is_in_container || there.is_in_container) return here == there;
        return here.host == there.host ||
               (here.confinement == Confinement::none && there.confinement == Confinement::none);
    }

    [[nodiscard]] bool is_cut_off(const EndpointLife& one,
                                  const EndpointLife& other,
                                  const Period& period) const {
        return one.node.placement.host != other.node.placement.host &&
               std::ranges::any_of(timeline_.link_down,
                                   [&](const Period& outage) { return outage.contains(period); });
    }

    // The link is down at that time, or fails before the daemon's next probe of the subscriber.
    [[nodiscard]] bool is_cut_off_soon(const EndpointLife& subscriber,
                                       const EndpointLife& publisher,
                                       Duration time) const {
        return subscriber.node.placement.host != publisher.node.placement.host &&
               any_overlaps(timeline_.link_down, {time, time + time_to_probe});
    }

    // The subscriber started while the daemon was down, and the publisher ended soon after that.
    [[nodiscard]] bool met_unobserved(const EndpointLife& subscriber,
                                      const EndpointLife& publisher) const {
        return std::ranges::any_of(
            timeline_.daemon_down[publisher.node.placement.host], [&](const Period& down) {
                return down.contains({subscriber.life.from, subscriber.life.from}) &&
                       publisher.life.to < down.to + time_to_rediscover;
            });
    }

    // The subscriber started behind a failed link, and the publisher ended soon after that outage.
    // The daemon had nobody to probe on that host, and so cannot tell the subscriber from a new one
    // whose clock is behind.
    [[nodiscard]] bool met_after_unseen_outage(const EndpointLife& subscriber,
                                               const EndpointLife& publisher) const {
        const std::size_t host = subscriber.node.placement.host;
        const auto is_unseen = [&](const Period& outage) {
            return std::ranges::none_of(timeline_.subscribers, [&](const EndpointLife& other) {
                return other.node.placement.host == host && other.topic == publisher.topic &&
                       other.life.contains({outage.from, outage.from});
            });
        };
        return host != publisher.node.placement.host &&
               std::ranges::any_of(timeline_.link_down, [&](const Period& outage) {
                   return outage.contains({subscriber.node_started, subscriber.node_started}) &&
                          publisher.life.to < outage.to + time_to_rediscover && is_unseen(outage);
               });
    }

    // Whether the daemon could not talk to the endpoint's node yet at that time.
    [[nodiscard]] static bool is_unclassified(const EndpointLife& endpoint, Duration time) {
        return endpoint.node.placement.confinement != Confinement::none &&
               Period{endpoint.node_started, endpoint.node_started + time_to_classify}.contains(
                   {time, time});
    }

    // A node that has started behind a failed link is unknown until its next periodic announcement.
    // The daemon asks for those only on the host of a remote subscriber.
    [[nodiscard]] bool is_undiscovered(const EndpointLife& subscriber,
                                       const Reception& extra,
                                       std::size_t newer) const {
        const EndpointLife& writer = timeline_.publishers[plan_.messages[newer].publisher];
        const std::size_t host = subscriber.node.placement.host;
        return extra.daemon == host && writer.node.placement.host != host &&
               std::ranges::any_of(timeline_.link_down, [&](const Period& outage) {
                   return outage.contains({writer.node_started, writer.node_started}) &&
                          extra.at < outage.to + time_to_rediscover;
               });
    }

    // Whether the daemon of `host` could know of the message before its own reached a subscriber.
    [[nodiscard]] bool could_see(std::size_t host, std::size_t message, Duration reception) const {
        const EndpointLife& writer = timeline_.publishers[plan_.messages[message].publisher];
        // Discovery across the link takes three round trips.
        const auto later = std::ranges::find(writer.messages, message) + 1;
        const Duration dropped = writer.messages.end() - later < writer.qos.depth
                                     ? writer.life.to
                                     : published(later[writer.qos.depth - 1]);
        if (is_unclassified(writer, dropped)) return false;
        if (writer.node.placement.host != host &&
            std::min(dropped, reception) < writer.node_started + 6 * plan_.link_delay)
            return false;
        const auto hides = [&](const Period& outage) {
            return Period{outage.from - time_to_record, outage.to + time_to_rediscover}.contains(
                {published(message), is_kept_ ? std::min(dropped, reception) : dropped});
        };
        if (published(message) + time_in_flight + 2 * plan_.link_delay > reception ||
            std::ranges::any_of(timeline_.daemon_down[host], hides))
            return false;
        return writer.node.placement.host == host ||
               (writer.node.placement.confinement == Confinement::none &&
                std::ranges::none_of(timeline_.link_down, hides));
    }

    // Whether the daemon was cut off from the publisher of `older` from its first message until
    // `newer` was published. It then cannot tell a delayed message from a clock that is behind.
    [[nodiscard]] bool is_unverified(const Reception& older, std::size_t newer) const {
        const std::size_t host = older.daemon.value_or(0);
        const EndpointLife& writer =
            timeline_.publishers[plan_.messages[older.message.value].publisher];
        const auto hides = [&](const Period& outage) {
            return Period{outage.from - time_to_record, outage.to + time_to_rediscover}.contains(
                {published(writer.messages.front()), published(newer)});
        };
        return is_kept_ && unverified_orders_.contains("rt" + writer.topic) &&
               writer.node.placement.host != host &&
               (std::ranges::any_of(timeline_.link_down, hides) ||
                std::ranges::any_of(timeline_.daemon_down[host], hides));
    }

    // Whether two hosts published the messages at about the same time. Their timestamps then say
    // nothing, and they can reach the daemon in either order.
    [[nodiscard]] bool are_concurrent(std::size_t older, std::size_t newer) const {
        const auto host_of = [this](std::size_t message) {
            return timeline_.publishers[plan_.messages[message].publisher].node.placement.host;
        };
        return is_kept_ && host_of(older) != host_of(newer) &&
               published(newer) - published(older) <= clock_error;
    }

    // Whether the daemon has gone down before the subscriber's acknowledgement could reach it.
    [[nodiscard]] bool is_unacknowledged(const Reception& first) const {
        const Period round_trip{first.at - plan_.link_delay,
                                first.at + plan_.link_delay + time_in_flight};
        return first.daemon &&
               std::ranges::any_of(timeline_.daemon_down[*first.daemon], [&](const Period& down) {
                   return round_trip.contains({down.from, down.from});
               });
    }

    // Whether a frame of the daemon's message was published anew while that message crossed the
    // link. The daemon then withdraws the message, and sends its other frames again.
    [[nodiscard]] bool is_recalled(const Reception& first) const {
        if (!first.daemon || first.message.frames.empty()) return false;
        const std::size_t own = plan_.messages[first.message.value].publisher;
        const Period crossing{first.at - 2 * plan_.link_delay - time_in_flight,
                              first.at + plan_.link_delay + time_in_flight};
        for (std::size_t other = 0; other < plan_.messages.size(); ++other) {
            const auto& message = plan_.messages[other];
            if (other != first.message.value &&
                crossing.contains({published(other), published(other)}) &&
                timeline_.publishers[message.publisher].topic == timeline_.publishers[own].topic &&
                concern_the_same(first.message, message.content))
                return true;
        }
        return false;
    }

    [[nodiscard]] std::optional<Fault> check_order(const EndpointLife& subscriber,
                                                   const EndpointLife& publisher,
                                                   std::span<const Reception> received,
                                                   std::size_t index) const {
        const RosMessage& extra = received[index].message;
        const Duration written = published(extra.value);
        std::optional<Fault> fault;
        for (std::size_t other = 0; other < received.size(); ++other) {
            const RosMessage& message = received[other].message;
            if (!concern_the_same(extra, message)) continue;
            // The publisher's own copy can still be on its way when the daemon's copy arrives.
            if (message.value == extra.value && (other < index || !received[other].daemon)) {
                if (!is_kept_ && !is_cut_off_soon(subscriber, publisher, written) &&
                    !met_unobserved(subscriber, publisher) &&
                    !met_after_unseen_outage(subscriber, publisher) &&
                    !is_unclassified(subscriber, publisher.life.to) &&
                    !is_joined(publisher, received, index) && !is_recalled(received[other]) &&
                    !is_unacknowledged(received[other]))
                    return Fault::duplicate;
                fault = Fault::resent;
            }
            if (other >= index || published(message.value) <= written ||
                has_outlived(received[index], message.value) || is_current(received, index))
                continue;
            // A subscriber that gets a publisher's history twice also gets its oldest message
            // again.
            if (fault == Fault::resent && is_unclassified(subscriber, publisher.life.to) &&
                plan_.messages[message.value].publisher == plan_.messages[extra.value].publisher)
                continue;
            if (!could_see(received[index].daemon.value_or(0), message.value, received[index].at) ||
                is_undiscovered(subscriber, received[index], message.value)) {
                fault = Fault::unseen_newer;
            } else if (is_unverified(received[index], message.value)) {
                fault = Fault::unverified_order;
            } else if (are_concurrent(extra.value, message.value)) {
                fault = Fault::concurrent;
            } else {
                return Fault::outdated;
            }
        }
        return fault;
    }

    [[nodiscard]] bool is_superseded(const EndpointLife& crashed, const Reception& extra) const {
        return std::ranges::any_of(timeline_.publishers, [&](const EndpointLife& other) {
            if (other.topic != crashed.topic || other.node.placement != crashed.node.placement)
                return false;
            if (!is_latched_node(other) || other.life.to < extra.at ||
                !daemon_watched(other, extra.at))
                return false;
            const auto current = std::find_if(
                other.messages.rbegin(), other.messages.rend(), [&](std::size_t message) {
                    return published(message) <= extra.at;
                });
            return current != other.messages.rend() &&
                   published(*current) + time_to_record <= extra.at &&
                   concern_the_same(extra.message, plan_.messages[*current].content);
        });
    }

    // Whether `other` is a reason to withhold `part` from a subscriber that waits during `wait`.
    [[nodiscard]] bool may_replace(const EndpointLife& other,
                                   const EndpointLife& crashed,
                                   const RosMessage& part,
                                   const Period& wait) const {
        const Period later{published(part.value) - time_to_record, wait.to};
        const bool is_local = other.node.placement.host == crashed.node.placement.host;
        const bool may_seem_alive = other.crashed && other.node.placement.is_in_container;
        const bool is_recorded = is_local && is_latched_node(other) && !may_seem_alive &&
                                 daemon_watched(other, wait.to) &&
                                 other.life.from + time_to_record <= other.life.to;
        // Any other publisher may have written for as long as it appeared to be alive.
        if (!is_recorded) return apparent_life(other, crashed.node.placement.host).overlaps(later);

        if (is_kept_map(crashed) && !other.messages.empty() && other.life.to > crashed.life.to)
            return true;
        const auto competes = [&](std::size_t message) {
            return other.node.name == crashed.node.name ||
                   concern_the_same(part, plan_.messages[message].content);
        };
        const bool is_live = other.life.overlaps(wait);
        // A kept map is due after the wait for a publisher that was there before the subscriber.
        if (other.messages.empty())
            return is_live && (!is_kept_map(other) || other.life.from > wait.from);
        if (is_live && published(other.messages.front()) > wait.from) return true;
        return std::ranges::any_of(other.messages, [&](std::size_t message) {
            return competes(message) &&
                   (is_live || later.contains({published(message), published(message)}));
        });
    }

    // If no goodbye reaches the daemon of `host`, an endpoint appears alive for one more lease.
    [[nodiscard]] Period apparent_life(const EndpointLife& endpoint, std::size_t host) const {
        const Period end{endpoint.life.to, endpoint.life.to + plan_.link_delay};
        const bool is_cut_off =
            endpoint.node.placement.host != host && any_overlaps(timeline_.link_down, end);
        const std::vector<Period>& downtimes = timeline_.daemon_down[host];
        if (!endpoint.crashed && !is_cut_off && !any_overlaps(downtimes, end)) return endpoint.life;
        const Duration lease = default_lease(endpoint.node.vendor);
        Period apparent{endpoint.life.from, end.to + lease};
        // A daemon that restarts grants the participants that it remembers a new lease.
        for (const Period& downtime : downtimes) {
            if (downtime.overlaps(apparent))
                apparent.to = std::max(apparent.to, downtime.to + lease);
        }
        return apparent;
    }

    const Plan& plan_;
    const Timeline& timeline_;
    Launches launches_;
    bool is_kept_;
    std::set<std::string> unverified_orders_;
};

std::optional<RosMessage> first_change(const std::vector<Reception>& without,
                                       std::vector<Reception> with) {
    std::erase_if(with, [](const Reception& one) { return one.daemon.has_value(); });
    const auto [expected, actual] =
        std::ranges::mismatch(without, with, {}, &Reception::message, &Reception::message);
    if (expected != without.end()) return expected->message;
    if (actual != with.end()) return actual->message;
    return std::nullopt;
}

}  // namespace

std::vector<DueValue> due_values(const Plan& plan, const Timeline& timeline, Rules rules) {
    const DayRules day(plan, timeline, rules);
    std::vector<DueValue> values;
    for (std::size_t index = 0; index < timeline.subscribers.size(); ++index) {
        const EndpointLife& subscriber = timeline.subscribers[index];
        for (const EndpointLife& publisher : timeline.publishers) {
            for (RosMessage& part : day.due(subscriber, publisher))
                values.push_back({index, std::move(part), day.deadline(subscriber)});
        }
    }
    return values;
}

std::vector<Finding> judge(const Plan& plan, const Trace& without, const Trace& with, Rules rules) {
    const Timeline timeline(plan, with.steps);
    const DayRules day(plan, timeline, rules, with.unverified_orders);
    const bool have_tools_left = rules == Rules::keep && with.steps != without.steps;
    std::vector<Finding> findings;
    for (std::size_t subscriber = 0; subscriber < plan.subscribers.size(); ++subscriber) {
        const std::vector<Reception>& received = with.received[subscriber];
        if (const auto change = first_change(without.received[subscriber], received))
            findings.push_back(
                {have_tools_left ? Fault::tool_left : Fault::changed, subscriber, *change});
        for (std::size_t index = 0; index < received.size(); ++index) {
            if (!received[index].daemon) continue;
            if (const auto fault =
                    day.check_extra(timeline.subscribers[subscriber], received, index))
                findings.push_back({*fault, subscriber, received[index].message});
            if (const auto fault = day.check_end(timeline.subscribers[subscriber], received, index))
                findings.push_back({*fault, subscriber, received[index].message});
        }
    }
    refuse_unreported_resends(plan, with, findings);
    if (rules == Rules::crash_cover) refuse_excuses_for_commands(plan, findings);
    for (const DueValue& due : due_values(plan, timeline, rules)) {
        const bool arrived =
            std::ranges::any_of(with.received[due.subscriber], [&](const Reception& one) {
                return one.at <= due.deadline && is_part_of(due.message, one.message);
            });
        if (!arrived) findings.push_back({Fault::missing, due.subscriber, due.message});
    }
    return findings;
}

}  // namespace durability::test::days
