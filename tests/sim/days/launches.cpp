#include "sim/days/launches.hpp"

#include <vector>

namespace durability::test::days {

bool Launches::ran_together(std::size_t one, std::size_t other, bool is_seen) const {
    const RosNodeChoice& node = plan_.nodes[one];
    if (node.launch == 0 || node.launch != plan_.nodes[other].launch) return false;
    const Period& first = timeline_.processes[one];
    const Period& second = timeline_.processes[other];
    const Period both{std::max(first.from, second.from), std::min(first.to, second.to)};
    if (!is_seen) return both.from <= both.to + 1ms;
    // A daemon that was down needs 4 s to hear every periodic announcement.
    Duration seen = both.from + 200ms;
    for (const Period& down : timeline_.daemon_down[node.placement.host]) {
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
            if (ran_together(member, other, is_seen) && found.insert(other).second)
                open.push_back(other);
        }
    }
    return found;
}

bool Launches::has_ended(std::size_t node, Duration time) const {
    return members(node, true).size() > 1 &&
           std::ranges::all_of(members(node, false), [&](std::size_t member) {
               return timeline_.processes[member].to < time;
           });
}

bool Launches::lasts(std::size_t node, const Period& period) const {
    return is_alone(node) || std::ranges::any_of(members(node, true), [&](std::size_t member) {
               return timeline_.processes[member].contains({period.from - 200ms, period.to});
           });
}

}  // namespace durability::test::days
