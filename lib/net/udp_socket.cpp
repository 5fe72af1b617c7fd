#include "net/udp_socket.hpp"

#include "host/socket_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <tuple>

#include <linux/errqueue.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

namespace durability::net {
namespace {

// As much as a Fast DDS writer sends in one go before it waits; the kernel grants what rmem_max
// allows.
constexpr int wanted_receive_buffer = 4 * 1024 * 1024;
constexpr int wanted_send_buffer = 1024 * 1024;
// An ICMP error for an earlier datagram makes the next send or receive call fail once.
constexpr int most_attempts = 4;

bool set_option(int fd, int level, int option, int value) {
    return ::setsockopt(fd, level, option, &value, sizeof value) == 0;
}

// Room for a timestamp and an in_pktinfo or in6_pktinfo; the alignment is met by the cmsghdr.
union PacketInfo {
    ::cmsghdr align;
    std::array<char, CMSG_SPACE(sizeof(::timespec)) + CMSG_SPACE(sizeof(::in6_pktinfo))> bytes;
};

template <class Info>
void attach(::msghdr& header, PacketInfo& space, int level, int type, const Info& info) {
    header.msg_control = space.bytes.data();
    header.msg_controllen = CMSG_SPACE(sizeof info);
    ::cmsghdr* control = CMSG_FIRSTHDR(&header);
    control->cmsg_level = level;
    control->cmsg_type = type;
    control->cmsg_len = CMSG_LEN(sizeof info);
    std::memcpy(CMSG_DATA(control), &info, sizeof info);
}

void set_source(::msghdr& header, PacketInfo& space, const Interface& from) {
    if (from.address.is_v6()) {
        const ::in6_pktinfo info{to_in6(from.address), static_cast<unsigned>(from.index)};
        attach(header, space, IPPROTO_IPV6, IPV6_PKTINFO, info);
    } else {
        const ::in_pktinfo info{from.index, {htonl(from.address.v4())}, {}};
        attach(header, space, IPPROTO_IP, IP_PKTINFO, info);
    }
}

bool set_membership(int fd, const IpAddress& group, int index, bool is_member) {
    if (group.is_v6()) {
        const ::ipv6_mreq request{to_in6(group), static_cast<unsigned>(index)};
        const int option = is_member ? IPV6_JOIN_GROUP : IPV6_LEAVE_GROUP;
        return ::setsockopt(fd, IPPROTO_IPV6, option, &request, sizeof request) == 0;
    }
    const ::ip_mreqn request{{htonl(group.v4())}, {}, index};
    const int option = is_member ? IP_ADD_MEMBERSHIP : IP_DROP_MEMBERSHIP;
    return ::setsockopt(fd, IPPROTO_IP, option, &request, sizeof request) == 0;
}

template <class Info>
Info content_of(const ::cmsghdr* control) {
    Info info{};
    std::memcpy(&info, CMSG_DATA(control), sizeof info);
    return info;
}

UdpSocket::Arrival arrival_of(::msghdr& header, const SocketAddress& source) {
    UdpSocket::Arrival arrival;
    arrival.from = source.locator();
    for (::cmsghdr* control = CMSG_FIRSTHDR(&header); control != nullptr;
         control = CMSG_NXTHDR(&header, control)) {
        if (control->cmsg_level == SOL_SOCKET && control->cmsg_type == SCM_TIMESTAMPNS) {
            const auto time = content_of<::timespec>(control);
            arrival.time =
                std::chrono::seconds{time.tv_sec} + std::chrono::nanoseconds{time.tv_nsec};
        } else if (control->cmsg_level == IPPROTO_IPV6 && control->cmsg_type == IPV6_PKTINFO) {
            const auto info = content_of<::in6_pktinfo>(control);
            arrival.interface = static_cast<int>(info.ipi6_ifindex);
            const IpAddress to = from_in6(info.ipi6_addr).in_zone(arrival.interface);
            (to.is_multicast() ? arrival.group : arrival.at) = to;
        } else if (control->cmsg_level == IPPROTO_IP && control->cmsg_type == IP_PKTINFO) {
            const auto info = content_of<::in_pktinfo>(control);
            const std::uint32_t to = ntohl(info.ipi_addr.s_addr);
            (IN_MULTICAST(to) ? arrival.group : arrival.at) = to;
            arrival.interface = info.ipi_ifindex;
        }
    }
    return arrival;
}

// `messages` has an entry for each datagram of `batch`. Returns the number sent.
std::size_t send_batch(int fd,
                       ::mmsghdr* messages,
                       std::span<const Outgoing> batch,
                       std::vector<Outgoing>* blocked) {
    std::size_t sent = 0;
    std::size_t done = 0;
    int attempts = 0;  // to send the next one
    while (done < batch.size()) {
        const int count = ::sendmmsg(
            fd, messages + done, static_cast<unsigned>(batch.size() - done), MSG_DONTWAIT);
        if (count < 0 && errno != EAGAIN && ++attempts < most_attempts) continue;
        attempts = 0;
        if (count < 0 && (errno == EAGAIN || errno == ENOBUFS) && blocked != nullptr)
            blocked->push_back(batch[done]);
        // One that cannot be sent (no route, no room) must not hold up those behind it.
        done += count > 0 ? static_cast<std::size_t>(count) : 1;
        sent += count > 0 ? static_cast<std::size_t>(count) : 0;
    }
    return sent;
}

}  // namespace

ReceiveBuffers::ReceiveBuffers() : memory_(new std::uint8_t[count * datagram]) {}

UdpSocket::UdpSocket(boost::asio::io_context& context, UniqueFd fd, std::uint16_t port)
    : port_(port) {
    int granted = 0;
    ::socklen_t length = sizeof granted;
    // Linux reports twice what a payload may use.
    if (::getsockopt(fd.get(), SOL_SOCKET, SO_RCVBUF, &granted, &length) == 0) {
        receive_buffer_ = static_cast<std::size_t>(granted) / 2;
    }
    descriptor_ = std::make_unique<boost::asio::posix::stream_descriptor>(context, fd.release());
}

Result<UdpSocket> UdpSocket::open(boost::asio::io_context& context,
                                  std::uint16_t port,
                                  bool shared,
                                  IpFamily family) {
    UniqueFd fd(::socket(socket_domain(family), SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd) return fail(Errc::io, "open a UDP socket", errno);
    const bool is_v6 = family == IpFamily::v6;
    const int level = is_v6 ? int{IPPROTO_IPV6} : int{IPPROTO_IP};
    if (is_v6) {
        // IPv4 has a socket of its own at the same port.
        if (!set_option(fd.get(), level, IPV6_V6ONLY, 1))
            return fail(Errc::io, "restrict a socket to IPv6", errno);
        prefer_stable_source(fd.get());
    }
    if (shared) {
        if (!set_option(fd.get(), SOL_SOCKET, SO_REUSEADDR, 1))
            return fail(Errc::io, "share a multicast port", errno);
        // Only groups this very socket joined, on the interfaces it joined them on.
        set_option(fd.get(), level, is_v6 ? IPV6_MULTICAST_ALL : IP_MULTICAST_ALL, 0);
    }
    set_option(fd.get(), level, is_v6 ? IPV6_RECVPKTINFO : IP_PKTINFO, 1);
    set_option(fd.get(), SOL_SOCKET, SO_TIMESTAMPNS, 1);
    // A dead process shows in milliseconds instead of a lease; read by receive_errors().
    set_option(fd.get(), level, is_v6 ? IPV6_RECVERR : IP_RECVERR, 1);
    // Both are wishes; what was granted is reported by receive_buffer().
    set_option(fd.get(), SOL_SOCKET, SO_RCVBUF, wanted_receive_buffer);
    set_option(fd.get(), SOL_SOCKET, SO_SNDBUF, wanted_send_buffer);

    SocketAddress address(is_v6 ? IpAddress::v6(0, 0) : IpAddress{}, port);
    if (::bind(fd.get(), address.data(), address.size()) != 0) {
        const int reason = errno;
        return fail(Errc::unavailable,
                    fmt::format("bind UDP port {}{}", port, is_v6 ? " for IPv6" : ""),
                    reason);
    }
    SocketAddress bound;
    ::socklen_t length = bound.size();
    if (::getsockname(fd.get(), bound.data(), &length) != 0) {
        return fail(Errc::io, "read the port of a UDP socket", errno);
    }
    return UdpSocket(context, std::move(fd), bound.port());
}

Result<UdpSocket> UdpSocket::unicast(boost::asio::io_context& context,
                                     std::uint16_t port,
                                     IpFamily family) {
    return open(context, port, false, family);
}

Result<UdpSocket> UdpSocket::multicast(boost::asio::io_context& context,
                                       std::uint16_t port,
                                       IpFamily family) {
    return open(context, port, true, family);
}

Status UdpSocket::join(IpAddress group, const Interface& interface) {
    if (!set_membership(descriptor_->native_handle(), group, interface.index, true) &&
        errno != EADDRINUSE) {
        return fail(Errc::io, fmt::format("join the multicast group on {}", interface.name), errno);
    }
    return {};
}

void UdpSocket::leave(IpAddress group, const Interface& interface) {
    // Where it was not a member nothing is left to do.
    std::ignore = set_membership(descriptor_->native_handle(), group, interface.index, false);
}

void UdpSocket::share_memberships(IpFamily family) {
    const bool is_v6 = family == IpFamily::v6;
    set_option(descriptor_->native_handle(),
               is_v6 ? int{IPPROTO_IPV6} : int{IPPROTO_IP},
               is_v6 ? IPV6_MULTICAST_ALL : IP_MULTICAST_ALL,
               1);
}

void UdpSocket::wait_readable(std::function<void()> ready) {
    ready_ = std::make_shared<std::function<void()>>(std::move(ready));
    arm();
}

void UdpSocket::arm() {
    // The handler may run after this object was moved or closed; it shares only the callback.
    auto ready = ready_;
    auto* descriptor = descriptor_.get();
    descriptor->async_wait(boost::asio::posix::stream_descriptor::wait_read,
                           [this, ready](const boost::system::error_code& error) {
                               if (error || !*ready) return;
                               (*ready)();
                               if (*ready && descriptor_) arm();
                           });
}

bool UdpSocket::has_input() const {
    ::pollfd entry{descriptor_->native_handle(), POLLIN, 0};
    return ::poll(&entry, 1, 0) > 0 && (entry.revents & POLLIN) != 0;
}

std::size_t UdpSocket::receive(ReceiveBuffers& buffers, const Take& take) {
    std::array<::mmsghdr, ReceiveBuffers::count> messages{};
    std::array<::iovec, ReceiveBuffers::count> parts{};
    std::array<SocketAddress, ReceiveBuffers::count> sources{};
    std::array<PacketInfo, ReceiveBuffers::count> targets;  // written by the kernel
    for (std::size_t i = 0; i < messages.size(); ++i) {
        parts[i] = {buffers.at(i), ReceiveBuffers::datagram};
        messages[i].msg_hdr.msg_iov = &parts[i];
        messages[i].msg_hdr.msg_iovlen = 1;
        messages[i].msg_hdr.msg_name = sources[i].data();
        messages[i].msg_hdr.msg_namelen = sources[i].size();
        messages[i].msg_hdr.msg_control = targets[i].bytes.data();
        messages[i].msg_hdr.msg_controllen = targets[i].bytes.size();
    }
    int received = -1;
    for (int attempt = 0; attempt < most_attempts; ++attempt) {
        received = ::recvmmsg(
            descriptor_->native_handle(), messages.data(), messages.size(), MSG_DONTWAIT, nullptr);
        if (received >= 0 || errno == EAGAIN) break;
    }
    if (received <= 0) return 0;
    for (std::size_t i = 0; i < static_cast<std::size_t>(received); ++i) {
        take(ByteView{buffers.at(i), messages[i].msg_len},
             arrival_of(messages[i].msg_hdr, sources[i]));
    }
    return static_cast<std::size_t>(received);
}

void UdpSocket::receive_errors(const std::function<void(const Locator&)>& take) {
    // Bounded, as everything a network can cause; the rest comes with the next call.
    for (int i = 0; i < 64; ++i) {
        std::array<char, 1> ignored_payload{};
        alignas(::cmsghdr) std::array<char, 512> control{};
        SocketAddress target{};
        ::iovec part{ignored_payload.data(), ignored_payload.size()};
        ::msghdr header{};
        header.msg_name = target.data();
        header.msg_namelen = target.size();
        header.msg_iov = &part;
        header.msg_iovlen = 1;
        header.msg_control = control.data();
        header.msg_controllen = control.size();
        if (::recvmsg(descriptor_->native_handle(), &header, MSG_ERRQUEUE | MSG_DONTWAIT) < 0)
            return;
        for (::cmsghdr* part_of = CMSG_FIRSTHDR(&header); part_of != nullptr;
             part_of = CMSG_NXTHDR(&header, part_of)) {
            const bool is_error =
                (part_of->cmsg_level == IPPROTO_IP && part_of->cmsg_type == IP_RECVERR) ||
                (part_of->cmsg_level == IPPROTO_IPV6 && part_of->cmsg_type == IPV6_RECVERR);
            if (!is_error) continue;
            const auto error = content_of<::sock_extended_err>(part_of);
            const bool is_icmp =
                error.ee_origin == SO_EE_ORIGIN_ICMP || error.ee_origin == SO_EE_ORIGIN_ICMP6;
            if (is_icmp && error.ee_errno == ECONNREFUSED) {
                take(target.locator());
            }
        }
    }
}

void UdpSocket::close() {
    if (ready_) *ready_ = nullptr;
    if (!descriptor_) return;
    boost::system::error_code ignored;  // the descriptor is gone either way
    descriptor_->close(ignored);
}

std::size_t UdpSocket::send(std::span<const Outgoing> datagrams, std::vector<Outgoing>* blocked) {
    constexpr std::size_t batch_size = 64;
    std::size_t sent = 0;
    for (std::size_t first = 0; first < datagrams.size(); first += batch_size) {
        const auto batch = datagrams.subspan(first, std::min(batch_size, datagrams.size() - first));
        std::array<::mmsghdr, batch_size> messages{};
        std::array<::iovec, batch_size> parts{};
        std::array<SocketAddress, batch_size> targets{};
        std::array<PacketInfo, batch_size> controls{};
        for (std::size_t i = 0; i < batch.size(); ++i) {
            targets[i] = {batch[i].to.ip(), batch[i].to.physical_port()};
            // sendmsg does not write to it; the interface predates const.
            parts[i] = {const_cast<std::uint8_t*>(batch[i].message.data()),
                        batch[i].message.size()};
            ::msghdr& header = messages[i].msg_hdr;
            header.msg_iov = &parts[i];
            header.msg_iovlen = 1;
            header.msg_name = targets[i].data();
            header.msg_namelen = targets[i].size();
            if (batch[i].interface != nullptr) set_source(header, controls[i], *batch[i].interface);
        }
        sent += send_batch(descriptor_->native_handle(), messages.data(), batch, blocked);
    }
    return sent;
}

}  // namespace durability::net
