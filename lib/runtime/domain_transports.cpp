#include "runtime/domain_transports.hpp"

#include "discovery/locator_choice.hpp"
#include "discovery/named_address.hpp"

#include <algorithm>
#include <functional>

namespace durability::runtime {
namespace {

std::vector<net::UdpTransport::Ports> ports_of(const DomainSockets& sockets) {
    std::vector<net::UdpTransport::Ports> ports;
    for (const SideSockets& side : sockets.sides)
        ports.push_back({side.metatraffic.get(), side.user.get()});
    return ports;
}

void add_result(net::SendResult& total, const net::SendResult& part) {
    total.sent += part.sent;
    total.dropped += part.dropped;
    if (part.dropped > 0) total.dropped_to = part.dropped_to;
}

}  // namespace

DomainTransports::DomainTransports(boost::asio::io_context& context,
                                   net::ReceiveBuffers& buffers,
                                   DomainSockets& sockets,
                                   std::function<std::size_t()> max_connections)
    : sockets_(sockets),
      udp_(context, buffers, ports_of(sockets), sockets.multicast.get()),
      tcp_(context, std::move(max_connections)) {
    if (!sockets.has_ipv6) return;
    std::vector<net::UdpTransport::Ports> ports;
    for (const SideSockets& side : sockets.sides)
        ports.push_back({side.metatraffic_v6.get(), side.user_v6.get()});
    udp_v6_.emplace(context, buffers, std::move(ports), sockets.multicast_v6.get());
}

void DomainTransports::listen(const net::Transport::Handlers& handlers) {
    udp_.listen(handlers);
    if (udp_v6_) udp_v6_->listen(handlers);
    tcp_.listen(handlers);
}

void DomainTransports::poll() {
    udp_.poll();
    if (udp_v6_) udp_v6_->poll();
    tcp_.poll();
}

void DomainTransports::close() {
    udp_.close();
    if (udp_v6_) udp_v6_->close();
    tcp_.close();
}

void DomainTransports::poll_errors(service::Side side) {
    udp_.poll_errors(static_cast<std::size_t>(side));
    if (udp_v6_) udp_v6_->poll_errors(static_cast<std::size_t>(side));
    tcp_.poll_errors();
}

IpAddress DomainTransports::source_towards(IpAddress address) {
    const auto [entry, is_new] = sources_.try_emplace(address);
    if (is_new) entry->second = net::source_towards(address);
    return entry->second;
}

void DomainTransports::add(const rtps::Transmit& transmit,
                           const Locator& to,
                           const net::Interface* interface) {
    net::Outgoing outgoing{transmit.datagram, to, interface};
    if (transmit.is_announcement) {
        const IpAddress from = interface != nullptr ? interface->address : source_towards(to.ip());
        const auto [copy, is_new] =
            announcements_.try_emplace({&transmit, from}, transmit.datagram);
        if (is_new) discovery::name_only(copy->second, from);
        outgoing.message = copy->second;
        outgoing.is_speculative = transmit.receiver == unknown_prefix && interface == nullptr &&
                                  from != to.ip() && !discovery::is_loopback(to);
    }
    if (to.is_udp_v6()) return datagrams_v6_.push_back(outgoing);
    (to.is_tcp_v4() ? frames_ : datagrams_).push_back(outgoing);
}

net::SendResult DomainTransports::send(service::Side side,
                                       std::span<const rtps::Transmit> transmits) {
    for (const rtps::Transmit& transmit : transmits) {
        if (!transmit.is_announcement || std::ranges::none_of(transmit.to, &Locator::is_multicast))
            continue;
        last_announcements_[side] = transmit;
        std::erase_if(last_announcements_[side].to, std::not_fn(&Locator::is_multicast));
    }
    return send(side, transmits, nullptr);
}

void DomainTransports::repeat_announcements(const std::set<int>& links) {
    for (const service::Side side : {service::Side::ingest, service::Side::replay})
        send(side, {&last_announcements_[side], 1}, &links);
}

net::SendResult DomainTransports::send(service::Side side,
                                       std::span<const rtps::Transmit> transmits,
                                       const std::set<int>* links) {
    datagrams_.clear();
    datagrams_v6_.clear();
    frames_.clear();
    announcements_.clear();
    sources_.clear();
    for (const rtps::Transmit& transmit : transmits) {
        for (const Locator& to : transmit.to) {
            if (!to.is_multicast()) {
                add(transmit, to, nullptr);
                continue;
            }
            // Loopback, the last interface, comes first: programs of this host hear every copy and
            // use the first one, and the copy on loopback names every address.
            const std::vector<net::Interface>& used = sockets_.interfaces;
            for (auto interface = used.rbegin(); interface != used.rend(); ++interface) {
                if (interface->has_groups() && interface->address.family() == to.ip().family() &&
                    (links == nullptr || links->contains(interface->index)))
                    add(transmit, to, &*interface);
            }
        }
    }
    const auto participant = static_cast<std::size_t>(side);
    net::SendResult result = udp_.send(participant, datagrams_);
    if (udp_v6_ && !datagrams_v6_.empty())
        add_result(result, udp_v6_->send(participant, datagrams_v6_));
    if (!frames_.empty()) add_result(result, tcp_.send(participant, frames_));
    sent_ += result.sent;
    dropped_ += result.dropped;
    return result;
}

}  // namespace durability::runtime
