#include "discovery/scope.hpp"

#include <algorithm>

namespace durability::discovery {

bool overlap(const Scope& left, const Scope& right) {
    const bool share_transport = (left.has_udp && right.has_udp) || (left.has_tcp && right.has_tcp);
    const bool share_discovery =
        (left.servers.empty() && right.servers.empty()) ||
        std::ranges::find_first_of(left.servers, right.servers) != left.servers.end();
    return share_transport && share_discovery;
}

}  // namespace durability::discovery
