#include "net/bound_sockets.hpp"

#include "base/byte_reader.hpp"
#include "net/netlink.hpp"

#include <algorithm>
#include <array>
#include <charconv>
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

template <class Number>
bool parse_field(std::string_view text, Number& value, int base) {
    return std::from_chars(text.data(), text.data() + text.size(), value, base).ec == std::errc{};
}

// The kernel prints each four octets as a number in host byte order.
bool parse_bound_address(std::string_view text, IpAddress& address) {
    constexpr std::size_t digits = 8;
    std::array<std::uint32_t, 4> words{};
    if (text.size() != digits && text.size() != digits * words.size()) return false;
    for (std::size_t i = 0; i * digits < text.size(); ++i) {
        if (!parse_field(text.substr(i * digits, digits), words[i], 16)) return false;
    }
    IpAddress::Octets octets{};
    std::memcpy(octets.data(), words.data(), octets.size());
    address = text.size() == digits ? IpAddress(ntohl(words[0])) : IpAddress::v6(octets);
    return !address.is_v4_mapped();
}

// The columns are described in proc(5); both spaces and colons separate them here.
std::optional<BoundSocket> parse_socket_line(std::string_view line) {
    constexpr std::size_t address = 1;
    constexpr std::size_t port = 2;
    constexpr std::size_t remote_port = 4;
    constexpr std::size_t inode = 13;
    std::array<std::string_view, inode + 1> fields;
    for (std::string_view& field : fields) {
        line.remove_prefix(std::min(line.find_first_not_of(" :"), line.size()));
        field = line.substr(0, line.find_first_of(" :"));
        line.remove_prefix(field.size());
    }
    BoundSocket socket;
    if (fields[remote_port] != "0000" || !parse_bound_address(fields[address], socket.address) ||
        !parse_field(fields[port], socket.port, 16) ||
        !parse_field(fields[inode], socket.inode, 10))
        return std::nullopt;
    return socket;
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
