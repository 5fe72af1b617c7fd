#include "discovery/join_policy.hpp"

#include <algorithm>

namespace durability::discovery {

std::set<int> JoinPolicy::choose(std::span<const GroupLink> links) {
    if (std::ranges::any_of(links, &GroupLink::has_local_members)) {
        used_by_nodes_.clear();
        for (const GroupLink& link : links) {
            if (link.has_local_members) used_by_nodes_.insert(link.index);
        }
    }
    // A node that does not use the only network keeps to loopback, from which no path leads out.
    if (links.size() == 1) return {links.front().index};
    const auto is_used = [this](const GroupLink& link) {
        return used_by_nodes_.contains(link.index);
    };
    const bool knows_nodes = std::ranges::any_of(links, is_used);
    std::set<int> chosen;
    for (const GroupLink& link : links) {
        // A container has a route to each address of its host, so a single announcement that
        // reaches a starting node would open a path.
        if (!link.leads_to_containers && (!knows_nodes || is_used(link))) chosen.insert(link.index);
    }
    return chosen;
}

}  // namespace durability::discovery
