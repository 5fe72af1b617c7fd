#include "host/netlink.hpp"

#include "base/byte_reader.hpp"
#include "base/unique_fd.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

namespace durability::net {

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

std::vector<Buffer> dump_table(std::uint16_t request_type, std::uint16_t answer_type) {
    // A filter that is all zero selects everything in each table.
    return dump_table(NETLINK_ROUTE, request_type, Buffer(sizeof(::ifinfomsg)), answer_type);
}

std::vector<Buffer> dump_table(int protocol,
                               std::uint16_t request_type,
                               ByteView filter,
                               std::uint16_t answer_type) {
    const UniqueFd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol));
    ::nlmsghdr header{};
    Buffer request(sizeof header + filter.size());
    header.nlmsg_len = static_cast<std::uint32_t>(request.size());
    header.nlmsg_type = request_type;
    header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
    std::memcpy(request.data(), &header, sizeof header);
    std::ranges::copy(filter, request.begin() + sizeof header);
    if (!socket || ::send(socket.get(), request.data(), request.size(), 0) < 0) return {};
    std::vector<Buffer> rows;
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
            if (type == NLMSG_DONE) return rows;
            if (!in.ok() || type != answer_type) return {};
            rows.emplace_back(message.begin(), message.end());
        }
    }
}

}  // namespace durability::net
