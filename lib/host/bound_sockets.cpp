#include "host/bound_sockets.hpp"

#include "host/netlink.hpp"

#include "base/byte_reader.hpp"
#include "base/strings.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <fstream>
#include <string>
#include <string_view>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>

namespace durability::net {
namespace {

// The kernel prints each four octets as a number in host byte order.
bool parse_bound_address(std::string_view text, IpAddress& address) {
    constexpr std::size_t digits = 8;
    std::array<std::uint32_t, 4> words{};
    if (text.size() != digits && text.size() != digits * words.size()) return false;
    for (std::size_t i = 0; i * digits < text.size(); ++i) {
        const auto word = parse_integer<std::uint32_t>(text.substr(i * digits, digits), 16);
        if (!word) return false;
        words[i] = *word;
    }
    IpAddress::Octets octets{};
    std::memcpy(octets.data(), words.data(), octets.size());
    address = text.size() == digits ? IpAddress(ntohl(words[0])) : IpAddress::v6(octets);
    return !address.is_v4_mapped();
}

// The columns are described in proc(5); both spaces and colons separate them here.
std::optional<BoundSocket> parse_socket_line(std::string_view line) {
    constexpr std::size_t address = 1;
    constexpr std::size_t local_port = 2;
    constexpr std::size_t remote_port = 4;
    constexpr std::size_t inode_number = 13;
    std::vector<std::string_view> fields = split(line, " :");
    std::erase(fields, "");
    if (fields.size() <= inode_number || fields[remote_port] != "0000") return std::nullopt;
    const auto port = parse_integer<std::uint16_t>(fields[local_port], 16);
    const auto inode = parse_integer<std::uint64_t>(fields[inode_number]);
    IpAddress bound;
    if (!port || !inode || !parse_bound_address(fields[address], bound)) return std::nullopt;
    return BoundSocket{bound, *port, *inode};
}

}  // namespace

std::optional<std::vector<BoundSocket>> bound_udp_sockets(IpFamily family) {
    // Unlike /proc/net, this path exists under systemd's ProcSubset=pid.
    std::ifstream table(family == IpFamily::v6 ? "/proc/thread-self/net/udp6"
                                               : "/proc/thread-self/net/udp");
    if (!table) return std::nullopt;
    std::vector<BoundSocket> sockets;
    for (std::string line; std::getline(table, line);) {
        if (const auto socket = parse_socket_line(line)) sockets.push_back(*socket);
    }
    return sockets;
}

std::uint64_t control_group_of_port(IpFamily family, std::uint16_t port) {
    ::inet_diag_req_v2 request{};
    request.sdiag_family = family == IpFamily::v6 ? AF_INET6 : AF_INET;
    request.sdiag_protocol = IPPROTO_UDP;
    request.idiag_states = ~0U;
    request.id.idiag_sport = htons(port);  // the kernel lists only sockets at this port
    Buffer filter(sizeof request);
    std::memcpy(filter.data(), &request, sizeof request);
    for (const Buffer& row :
         dump_table(NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, filter, SOCK_DIAG_BY_FAMILY)) {
        if (row.size() < sizeof(::inet_diag_msg)) continue;
        const ByteView attributes = ByteView(row).subspan(sizeof(::inet_diag_msg));
        ByteReader in(find_attribute(attributes, INET_DIAG_CGROUP_ID), std::endian::native);
        if (const std::uint64_t id = in.u64(); in.ok()) return id;
    }
    return 0;
}

}  // namespace durability::net
