#include "host/group_members.hpp"

#include "base/strings.hpp"

#include <cstdint>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>

#include <netinet/in.h>

namespace durability::net {
namespace {

// An IPv4 group is printed as one number in host byte order, an IPv6 group as its octets.
std::optional<IpAddress> parse_group(std::string_view text) {
    constexpr std::size_t ipv4_digits = 8;
    constexpr std::size_t half_of_ipv6 = 16;
    if (const auto number = parse_integer<std::uint64_t>(text, 16);
        number && text.size() == ipv4_digits)
        return IpAddress(ntohl(static_cast<std::uint32_t>(*number)));
    if (text.size() != 2 * half_of_ipv6) return std::nullopt;
    const auto high = parse_integer<std::uint64_t>(text.substr(0, half_of_ipv6), 16);
    const auto low = parse_integer<std::uint64_t>(text.substr(half_of_ipv6), 16);
    if (!high || !low) return std::nullopt;
    return IpAddress::v6(*high, *low);
}

}  // namespace

// In the IPv4 table, a line for each interface precedes indented lines with its groups. In the IPv6
// table, each line has an interface's index and name, and a group.
GroupMembers parse_group_members(std::istream& table, IpFamily family) {
    GroupMembers members;
    int link = 0;
    for (std::string line; std::getline(table, line);) {
        std::istringstream words(line);
        std::string word;
        if (!line.starts_with('\t')) {
            words >> link >> word;
            if (family == IpFamily::v4) continue;
        }
        int sockets = 0;
        if (!(words >> word >> sockets)) continue;
        if (const auto group = parse_group(word)) members[{link, *group}] = sockets;
    }
    return members;
}

GroupMembers group_members(IpFamily family) {
    // Unlike /proc/net, this path exists under systemd's ProcSubset=pid.
    std::ifstream table(family == IpFamily::v6 ? "/proc/thread-self/net/igmp6"
                                               : "/proc/thread-self/net/igmp");
    return parse_group_members(table, family);
}

}  // namespace durability::net
