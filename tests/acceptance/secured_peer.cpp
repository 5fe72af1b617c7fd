#include "acceptance/secured_peer.hpp"

#include "base/clock.hpp"

#include <stdexcept>

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

namespace durability::acceptance {
namespace {

constexpr std::uint32_t spdp_group = 0xefff0001;  // 239.255.0.1

sockaddr_in socket_address(const Locator& locator) {
    return {
        AF_INET, htons(static_cast<std::uint16_t>(locator.port)), {htonl(locator.ip().v4())}, {}};
}

Locator locator_of(const sockaddr_in& address) {
    return Locator::udp_v4(ntohl(address.sin_addr.s_addr), ntohs(address.sin_port));
}

// Binds the socket to loopback, also for multicast.
Locator bind_to_loopback(const UniqueFd& socket) {
    sockaddr_in own = socket_address(Locator::udp_v4(INADDR_LOOPBACK, 0));
    auto* const generic = reinterpret_cast<sockaddr*>(&own);
    socklen_t size = sizeof own;
    if (::setsockopt(
            socket.get(), IPPROTO_IP, IP_MULTICAST_IF, &own.sin_addr, sizeof own.sin_addr) != 0 ||
        ::bind(socket.get(), generic, size) != 0 ||
        ::getsockname(socket.get(), generic, &size) != 0)
        throw std::runtime_error("no socket on loopback");
    return locator_of(own);
}

participant::ParticipantOptions secured_options(const security::EnclaveFiles& enclave,
                                                const Locator& own,
                                                std::uint16_t port_base) {
    const auto credentials = security::Credentials::make(enclave, 0, SIZE_MAX);
    if (!credentials) throw std::runtime_error(credentials.error().text());
    const auto secret = security::new_secret(**credentials);
    if (!secret) throw std::runtime_error("no random numbers");
    participant::ParticipantOptions options;
    options.own.guid = {secret->prefix, entity::participant};
    options.own.vendor = vendor::eclipse;
    options.own.metatraffic_unicast = options.own.default_unicast = {own};
    options.own.builtin_endpoints = discovery::builtin_endpoint::own;
    options.own.lease = {10, 0};
    options.spdp.announce_to = {Locator::udp_v4(spdp_group, port_base)};
    options.security = {*credentials, {*secret}};
    return options;
}

}  // namespace

SecuredPeer::SecuredPeer(const security::EnclaveFiles& enclave, std::uint16_t port_base)
    : socket_(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)),
      participant_(secured_options(enclave, bind_to_loopback(socket_), port_base)) {
    const Now now = system_now();
    participant_.set_wall_time(now);
    participant_.start(now.mono);
}

SecuredPeer::~SecuredPeer() {
    participant_.goodbye();
    send(take_transmits());
}

bool SecuredPeer::run_until(const std::function<bool()>& done, Duration timeout) {
    const MonoTime end = after(system_now().mono, timeout);
    for (Now now = system_now(); now.mono < end; now = system_now()) {
        participant_.set_wall_time(now);
        participant_.tick(now.mono);
        send(take_transmits());
        if (done()) return true;
        receive();
    }
    return false;
}

void SecuredPeer::delay_heartbeat(int later) {
    send(take_transmits());
    const auto delayed = heartbeats();
    for (int i = 0; i < later; ++i)
        send(heartbeats());
    send(delayed);
}

std::vector<rtps::Transmit> SecuredPeer::heartbeats() {
    for (const auto& [prefix, remote] : participant_.spdp().participants()) {
        if (remote.admission == discovery::Admission::authenticated)
            participant_.probe_participant(prefix);
    }
    return take_transmits();
}

std::vector<rtps::Transmit> SecuredPeer::take_transmits() {
    while (participant_.next_event()) {
    }
    std::ignore = participant_.take_key_records();
    std::vector<rtps::Transmit> transmits;
    while (auto transmit = participant_.next_transmit())
        transmits.push_back(*std::move(transmit));
    return transmits;
}

void SecuredPeer::send(const std::vector<rtps::Transmit>& transmits) const {
    for (const rtps::Transmit& transmit : transmits) {
        for (const Locator& to : transmit.to) {
            const sockaddr_in there = socket_address(to);
            std::ignore = ::sendto(socket_.get(),
                                   transmit.datagram.data(),
                                   transmit.datagram.size(),
                                   0,
                                   reinterpret_cast<const sockaddr*>(&there),
                                   sizeof there);
        }
    }
}

// Until the socket has been quiet for a millisecond, or for a bounded number of datagrams.
void SecuredPeer::receive() {
    Buffer datagram(65'536);
    pollfd polled{socket_.get(), POLLIN, 0};
    for (int i = 0; i < 64 && ::poll(&polled, 1, 1) > 0; ++i) {
        sockaddr_in from{};
        socklen_t size = sizeof from;
        const ssize_t octets = ::recvfrom(socket_.get(),
                                          datagram.data(),
                                          datagram.size(),
                                          MSG_DONTWAIT,
                                          reinterpret_cast<sockaddr*>(&from),
                                          &size);
        if (octets <= 0) return;
        participant_.receive({datagram.data(), static_cast<std::size_t>(octets)},
                             locator_of(from),
                             system_now().mono);
        send(take_transmits());
    }
}

}  // namespace durability::acceptance
