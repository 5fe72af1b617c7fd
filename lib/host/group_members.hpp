// The multicast groups that the sockets of this network namespace have joined, as the kernel lists
// them.
#pragma once

#include "model/ip_address.hpp"

#include <istream>
#include <map>
#include <utility>

namespace durability::net {

// The number of sockets, by interface index and group.
using GroupMembers = std::map<std::pair<int, IpAddress>, int>;

// Empty if /proc cannot be read.
[[nodiscard]] GroupMembers group_members(IpFamily family);
// `table` has the text of /proc/net/igmp or /proc/net/igmp6. Pure.
[[nodiscard]] GroupMembers parse_group_members(std::istream& table, IpFamily family);

}  // namespace durability::net
