#include "sim/days/launches.hpp"

#include <vector>

namespace durability::test::days {

bool Launches::ran_together(std::size_t one, std::size_t other, bool is_seen) const {
    const RosNodeChoice& node = plan_.nodes[one];
    return node.launch != 0 && node.launch == plan_.nodes[other].launch &&
           ran_during(one, timeline_.processes[other], is_seen);
}

bool Launches::ran_during(std::size_t node, const Period& period, bool is_seen) const {
    const Period& life = timeline_.processes[node];
    const Period both{std::max(life.from, period.from), std::min(life.to, period.to)};
    if (!is_seen) return both.from <= both.to + 1ms;
    // A daemon that was down needs 4 s to hear every periodic announcement.
    Duration seen = both.from + 200ms;
    for (const Period& down : timeline_.daemon_down[plan_.nodes[node].placement.host]) {
        if (Period{down.from, down.to + 4s}.overlaps({both.from, seen})) seen = down.to + 4200ms;
    }
    return seen <= both.to;
}

std::set<std::size_t> Launches::members(std::size_t node, bool is_seen) const {
    std::set<std::size_t> found{node};
    std::vector<std::size_t> open{node};
    while (!open.empty()) {
        const std::size_t member = open.back();
        open.pop_back();
        for (std::size_t other = 0; other < plan_.nodes.size(); ++other) {
            if (!plan_.nodes[other].is_launcher() && ran_together(member, other, is_seen) &&
                found.insert(other).second)
                open.push_back(other);
        }
    }
    return found;
}

std::optional<std::size_t> Launches::launcher(std::size_t node, bool is_seen) const {
    for (std::size_t other = 0; other < plan_.nodes.size(); ++other) {
        if (plan_.nodes[other].is_launcher() && ran_together(node, other, is_seen)) return other;
    }
    return std::nullopt;
}

std::set<std::size_t> Launches::companions(std::size_t node, bool is_seen) const {
    std::set<std::size_t> found;
    for (const EndpointLife& other : timeline_.publishers) {
        if (other.process == node || other.messages.empty() || !other.qos.is_latched ||
            is_command(other.topic) || other.node.is_tool() ||
            other.node.placement.host != plan_.nodes[node].placement.host)
            continue;
        if (ran_during(node, {timeline_.published[other.messages.front()], other.life.to}, is_seen))
            found.insert(other.process);
    }
    return found;
}

bool Launches::has_crashed(std::size_t node) const {
    return std::ranges::count(plan_.steps,
                              Step{timeline_.processes[node].to, Action::crash, node}) > 0;
}

bool Launches::has_passed(std::size_t other, std::size_t node, bool is_seen) const {
    const Period since{timeline_.processes[other].to, timeline_.processes[node].to};
    if (has_crashed(other) || since.from + 5s + (is_seen ? 200ms : 0ms) > since.to) return false;
    return !is_seen || !any_overlaps(timeline_.daemon_down[plan_.nodes[node].placement.host],
                                     {since.from - 4s, since.to});
}

bool Launches::have_all_passed(const std::set<std::size_t>& others,
                               std::size_t node,
                               bool is_seen) const {
    return std::ranges::all_of(
        others, [&](std::size_t one) { return one == node || has_passed(one, node, is_seen); });
}

bool Launches::spares(std::size_t parent, const EndpointLife& publisher, bool is_seen) const {
    for (std::size_t later = publisher.process + 1; later < plan_.nodes.size(); ++later) {
        if (later != parent && ran_together(later, parent, is_seen) &&
            !has_passed(later, publisher.process, !is_seen))
            return false;
    }
    // The daemon needs a round trip to see that the child has outlived the goodbye.
    const Duration round_trip = is_seen ? 2ms : 0ms;
    return is_description(publisher.topic) && !has_crashed(parent) &&
           publisher.life.to < timeline_.processes[parent].to + round_trip;
}

bool Launches::runs_on(std::size_t node, const Period& period, bool is_seen) const {
    const auto stays = [&](std::size_t one) {
        const Period& life = timeline_.processes[one];
        return is_seen ? life.contains({period.from - 200ms, period.to}) : life.to >= period.to;
    };
    if (std::ranges::any_of(members(node, is_seen), stays)) return true;
    const auto parent = launcher(node, is_seen);
    return parent && stays(*parent) && (!is_seen || is_alone(node));
}

bool Launches::has_ended(const EndpointLife& publisher, Duration time) const {
    const std::size_t node = publisher.process;
    const auto is_left = [&](std::size_t one) { return timeline_.processes[one].to >= time; };
    if (std::ranges::any_of(members(node, false), is_left)) return false;
    if (!have_all_passed(members(node, true), node, false)) return true;
    if (const auto parent = launcher(node, false)) {
        if (is_left(*parent)) return false;
        if (launcher(node, true) && !spares(*parent, publisher, true)) return true;
    }
    return !have_all_passed(companions(node, true), node, false) &&
           std::ranges::none_of(companions(node, false), is_left);
}

bool Launches::lasts(const EndpointLife& publisher, const Period& period) const {
    const std::size_t node = publisher.process;
    const auto stays = [&](std::size_t one) {
        return timeline_.processes[one].contains({period.from - 200ms, period.to});
    };
    if (!is_alone(node)) return std::ranges::any_of(members(node, true), stays);
    if (const auto parent = launcher(node, false)) {
        if (launcher(node, true) && stays(*parent)) return true;
        if (!spares(*parent, publisher, false)) return false;
    }
    return have_all_passed(companions(node, false), node, true) ||
           std::ranges::any_of(companions(node, true), stays);
}

}  // namespace durability::test::days
