#include "net/container_bridges.hpp"

#include "base/byte_reader.hpp"
#include "base/unique_fd.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

namespace durability::net {
namespace {

// Empty if there is no attribute of that type; see rtnetlink(7).
ByteView find_attribute(ByteView attributes, std::uint16_t wanted) {
    constexpr unsigned type_mask = 0x3fffU;  // without NLA_F_NESTED and NLA_F_NET_BYTEORDER
    ByteReader in(attributes, std::endian::native);
    while (in.ok() && in.remaining() >= sizeof(::rtattr)) {
        const std::size_t length = in.u16();
        const unsigned type = in.u16() & type_mask;
        const ByteView value = in.take(length - sizeof(::rtattr));
        if (in.ok() && type == wanted) return value;
        in.align(4);
    }
    return {};
}

Link decode_link(ByteView message) {
    ByteReader in(message, std::endian::native);
    Link link;
    in.skip(offsetof(::ifinfomsg, ifi_index));
    link.index = in.i32();
    in.skip(sizeof(::ifinfomsg) - offsetof(::ifinfomsg, ifi_flags));
    const ByteView attributes = in.take(in.remaining());
    link.master = ByteReader(find_attribute(attributes, IFLA_MASTER), std::endian::native).i32();
    const ByteView kind = find_attribute(find_attribute(attributes, IFLA_LINKINFO), IFLA_INFO_KIND);
    link.kind.assign(kind.begin(), std::ranges::find(kind, 0));
    return link;
}

}  // namespace

std::vector<Link> system_links() {
    const UniqueFd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
    struct {
        ::nlmsghdr header;
        ::ifinfomsg filter;
    } request{};
    request.header.nlmsg_len = sizeof request;
    request.header.nlmsg_type = RTM_GETLINK;
    request.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    if (!socket || ::send(socket.get(), &request, sizeof request, 0) < 0) return {};
    std::vector<Link> links;
    Buffer datagram(64U << 10U);
    for (;;) {
        // The kernel queues each part of a dump while the one before is read.
        const auto size = ::recv(socket.get(), datagram.data(), datagram.size(), MSG_DONTWAIT);
        if (size <= 0) return {};
        ByteReader in(ByteView(datagram).first(static_cast<std::size_t>(size)),
                      std::endian::native);
        while (in.remaining() > 0) {
            const std::size_t length = in.u32();
            const std::uint16_t type = in.u16();
            in.skip(sizeof(::nlmsghdr) - offsetof(::nlmsghdr, nlmsg_flags));
            const ByteView message = in.take(length - sizeof(::nlmsghdr));
            if (type == NLMSG_DONE) return links;
            if (!in.ok() || type != RTM_NEWLINK) return {};
            links.push_back(decode_link(message));
        }
    }
}

std::set<int> container_bridges(std::span<const Link> links) {
    std::set<int> bridges;
    for (const Link& link : links) {
        if (link.kind == "bridge") bridges.insert(link.index);
    }
    for (const Link& link : links) {
        if (link.kind != "veth") bridges.erase(link.master);
    }
    return bridges;
}

}  // namespace durability::net
