// Makes a Cyclone DDS 0.10 program that uses a network interface behave as release 11 does: it
// drops a participant's announcement that arrives on loopback. What is sent to the host's own
// address counts as arriving on the interface that has the address.
#include "next_function.hpp"

#include <array>
#include <cstring>
#include <string_view>

#include <netinet/in.h>

extern "C" int bind(int fd, const sockaddr* address, socklen_t size) {
    const int on = 1;
    ::setsockopt(fd, IPPROTO_IP, IP_PKTINFO, &on, sizeof on);
    return next_function(bind, "bind")(fd, address, size);
}

extern "C" ssize_t recvmsg(int fd, msghdr* message, int flags) {
    constexpr int index_of_loopback = 1;
    constexpr std::string_view spdp_writer("\0\1\0\xc2", 4);
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(in_pktinfo))> control{};
    msghdr own = *message;
    own.msg_control = control.data();
    own.msg_controllen = control.size();
    const ssize_t size = next_function(recvmsg, "recvmsg")(fd, &own, flags);
    message->msg_namelen = own.msg_namelen;
    message->msg_flags = own.msg_flags;
    const cmsghdr* const first = size > 0 ? CMSG_FIRSTHDR(&own) : nullptr;
    if (first == nullptr || first->cmsg_level != IPPROTO_IP || first->cmsg_type != IP_PKTINFO)
        return size;
    in_pktinfo arrival{};
    std::memcpy(&arrival, CMSG_DATA(first), sizeof arrival);
    char* const bytes = static_cast<char*>(message->msg_iov->iov_base);
    const std::string_view datagram(bytes, static_cast<std::size_t>(size));
    // Without its first letter the datagram is no RTPS message.
    if (arrival.ipi_ifindex == index_of_loopback &&
        datagram.find(spdp_writer) != std::string_view::npos)
        *bytes = 0;
    return size;
}
