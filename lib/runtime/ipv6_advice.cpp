#include "runtime/ipv6_advice.hpp"

#include "host/bound_sockets.hpp"

#include "service/core/event_log.hpp"
#include "wire/locator.hpp"

#include <algorithm>
#include <utility>

namespace durability::runtime {

bool has_ipv6_rtps_ports(std::uint16_t port_base, std::uint32_t domain) {
    const wire::PortMapping ports{.port_base = port_base};
    const auto multicast_port = ports.multicast_metatraffic(domain);
    const auto sockets = net::bound_udp_sockets(IpFamily::v6);
    if (!multicast_port || !sockets) return false;
    const std::uint32_t first = *multicast_port;
    return std::ranges::any_of(*sockets, [&](const net::BoundSocket& socket) {
        return socket.port >= first && socket.port < first + ports.domain_gain;
    });
}

Event ipv6_unavailable(std::uint32_t domain) {
    return service::make_event(
        EventKind::Ipv6Unused,
        {{"domain", std::to_string(domain)},
         {"reason", "network.ipv6 is set, but IPv6 is disabled on this host"},
         {"cure", "enable IPv6 in the kernel, or remove network.ipv6"}});
}

std::optional<Event> Ipv6NodeSearch::poll(bool is_idle, MonoTime now) {
    // Between two looks, a node that also has IPv4 is discovered.
    constexpr Duration period = std::chrono::seconds{4};
    if (now < next_look_) return std::nullopt;
    next_look_ = after(now, period);
    const bool are_open = is_idle && has_ipv6_rtps_ports(port_base_, domain_);
    if (!std::exchange(were_ports_open_, are_open) || !are_open) return std::nullopt;
    next_look_ = MonoTime::max();
    return service::make_event(EventKind::Ipv6Unused,
                               {{"domain", std::to_string(domain_)},
                                {"reason", "DDS processes on this host use IPv6, which is off"},
                                {"cure", "set network.ipv6: true and restart the daemon"}});
}

}  // namespace durability::runtime
