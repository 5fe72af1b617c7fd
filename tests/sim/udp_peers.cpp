#include "sim/udp_peers.hpp"

#include "base/clock.hpp"

#include <algorithm>
#include <system_error>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

namespace durability::test {
namespace {

constexpr std::uint32_t discovery_group = 0xefff0001U;  // 239.255.0.1
constexpr std::uint32_t loopback = 0x7f000001U;
constexpr std::size_t largest_datagram = 65'536;
constexpr std::uint32_t ports_of_a_domain = 250;

[[noreturn]] void fail_with(const char* what) {
    throw std::system_error(errno, std::generic_category(), what);
}

sockaddr_in address(std::uint32_t host, std::uint16_t port) {
    sockaddr_in result{};
    result.sin_family = AF_INET;
    result.sin_addr.s_addr = htonl(host);
    result.sin_port = htons(port);
    return result;
}

void set_option(int socket, int level, int name, const void* value, socklen_t size) {
    if (::setsockopt(socket, level, name, value, size) != 0) fail_with("setsockopt");
}

UniqueFd open_socket(std::uint32_t host, std::uint16_t port) {
    UniqueFd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!socket) fail_with("socket");
    const int yes = 1;
    const int room = 4 << 20;
    if (port != 0) set_option(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    set_option(socket.get(), SOL_SOCKET, SO_RCVBUF, &room, sizeof room);
    const ip_mreqn leaves_by{{}, {htonl(loopback)}, 0};
    set_option(socket.get(), IPPROTO_IP, IP_MULTICAST_IF, &leaves_by, sizeof leaves_by);
    const sockaddr_in own = address(host, port);
    if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) != 0)
        fail_with("bind");
    return socket;
}

std::uint16_t port_of(const UniqueFd& socket) {
    sockaddr_in own{};
    socklen_t size = sizeof own;
    if (::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) != 0)
        fail_with("getsockname");
    return ntohs(own.sin_port);
}

void send_to(const UniqueFd& socket, ByteView datagram, const Locator& to) {
    const sockaddr_in there = address(to.ip().v4(), static_cast<std::uint16_t>(to.port));
    // What the kernel has no room for is lost, as on any network.
    std::ignore = ::sendto(socket.get(),
                           datagram.data(),
                           datagram.size(),
                           0,
                           reinterpret_cast<const sockaddr*>(&there),
                           sizeof there);
}

}  // namespace

Peers::Peers(std::uint16_t port_base, std::uint8_t number, std::uint32_t domain)
    : group_(Locator::udp_v4(discovery_group,
                             static_cast<std::uint16_t>(port_base + ports_of_a_domain * domain))),
      number_(number),
      domain_(domain),
      listener_(open_socket(INADDR_ANY, static_cast<std::uint16_t>(group_.port))),
      buffer_(largest_datagram) {
    const ip_mreqn group{{htonl(discovery_group)}, {htonl(loopback)}, 0};
    set_option(listener_.get(), IPPROTO_IP, IP_ADD_MEMBERSHIP, &group, sizeof group);
}

Application& Peers::start(VendorId vendor) {
    Member member;
    member.socket = open_socket(loopback, 0);
    GuidPrefix prefix;
    prefix.octets = {static_cast<std::uint8_t>(vendor.value >> 8U),
                     static_cast<std::uint8_t>(vendor.value & 0xffU),
                     number_,
                     0,
                     0,
                     0,
                     0,
                     0,
                     0,
                     0,
                     static_cast<std::uint8_t>(started_ >> 8U),
                     static_cast<std::uint8_t>(started_ & 0xffU)};
    // A participant that comes back under its old name is another case.
    const auto run =
        static_cast<std::uint32_t>(system_now().wall.time_since_epoch().count() >> 10U);
    for (std::size_t i = 0; i < 4; ++i)
        prefix.octets[4 + i] = static_cast<std::uint8_t>(run >> (8U * i));
    ++started_;
    member.application =
        std::make_unique<Application>(prefix,
                                      vendor,
                                      Locator::udp_v4(loopback, port_of(member.socket)),
                                      group_,
                                      system_now(),
                                      domain_);
    return *members_.emplace_back(std::move(member)).application;
}

void Peers::end(Application& application) {
    const auto member = std::ranges::find_if(
        members_, [&](const Member& one) { return one.application.get() == &application; });
    application.goodbye();
    transmit(*member);
    members_.erase(member);
}

void Peers::end_all() {
    while (!members_.empty())
        end(*members_.back().application);
}

void Peers::send(ByteView datagram) {
    send_to(listener_, datagram, group_);
}

void Peers::transmit(Member& member) {
    while (const auto transmit = member.application->next_transmit()) {
        for (const Locator& to : transmit->to)
            send_to(member.socket, transmit->datagram, to);
    }
}

void Peers::turn() {
    const Now now = system_now();
    for (Member& member : members_) {
        member.application->turn(now);
        transmit(member);
    }
}

void Peers::receive(const UniqueFd& socket, Application* only) {
    constexpr int most = 64;
    for (int i = 0; i < most; ++i) {
        sockaddr_in from{};
        socklen_t size = sizeof from;
        const ssize_t octets = ::recvfrom(socket.get(),
                                          buffer_.data(),
                                          buffer_.size(),
                                          0,
                                          reinterpret_cast<sockaddr*>(&from),
                                          &size);
        // An error is one of an earlier datagram, whose receiver is gone.
        if (octets <= 0) return;
        const ByteView datagram(buffer_.data(), static_cast<std::size_t>(octets));
        const Locator source = Locator::udp_v4(ntohl(from.sin_addr.s_addr), ntohs(from.sin_port));
        const Now now = system_now();
        if (only != nullptr) {
            only->receive(datagram, source, now);
            continue;
        }
        if (apart_ && is_own(source)) continue;
        for (const Member& member : members_)
            member.application->receive(datagram, source, now);
    }
}

bool Peers::is_own(const Locator& source) const {
    return std::ranges::any_of(
        members_, [&](const Member& member) { return member.application->locator() == source; });
}

void Peers::wait(MonoTime until) {
    std::vector<pollfd> polled{{listener_.get(), POLLIN, 0}};
    for (const Member& member : members_) {
        polled.push_back({member.socket.get(), POLLIN, 0});
        until = std::min(until, member.application->next_deadline());
    }
    // MonoTime::min() means at once.
    const MonoTime now = system_now().mono;
    const Duration left = until <= now ? Duration::zero() : until - now;
    const timespec timeout{left / std::chrono::seconds{1},
                           (left % std::chrono::seconds{1}).count()};
    if (::ppoll(polled.data(), polled.size(), &timeout, nullptr) <= 0) return;
    if (polled[0].revents != 0) receive(listener_, nullptr);
    for (std::size_t i = 0; i < members_.size(); ++i) {
        if (polled[i + 1].revents != 0) receive(members_[i].socket, members_[i].application.get());
    }
}

bool Peers::run_until(const std::function<bool()>& done, Duration patience) {
    constexpr Duration longest = std::chrono::milliseconds{1};
    const MonoTime end = after(system_now().mono, patience);
    while (true) {
        turn();
        if (done()) return true;
        const MonoTime now = system_now().mono;
        if (now >= end) return false;
        wait(std::min(end, after(now, longest)));
    }
}

void Peers::run(Duration time) {
    std::ignore = run_until([] { return false; }, time);
}

}  // namespace durability::test
