#include "runtime/domain_sockets.hpp"

#include "host/bound_sockets.hpp"

#include "model/host_port.hpp"
#include "wire/locator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace durability::runtime {
namespace {

// Participants of one domain on one host; the ports of the next domain begin after 120
// (RTPS 2.5, 9.6.1).
constexpr std::uint32_t max_index = 119;
// Nodes without multicast find each other only at the indexes that they probe: Fast DDS 0 to 3,
// Cyclone DDS 0 to 9, ROS 2 since Iron up to 32. The daemon leaves all of those to them.
constexpr std::uint32_t first_own_index = 33;
// Where we look for a peer that is given without a port: at its nodes, and at up to two daemons.
constexpr std::uint32_t indexes_tried = first_own_index + 4;
// Candidates of `port_base: auto`.
constexpr std::uint32_t first_base = 7'400;
constexpr std::uint32_t last_base = 60'000;
constexpr std::uint32_t base_step = 1'000;

// Opens the sockets of a port, which must be free in each family in use.
struct PortBinder {
    using Socket = std::unique_ptr<net::UdpSocket>;
    boost::asio::io_context& context;
    bool has_ipv6;

    Status bind(decltype(net::UdpSocket::unicast)& open,
                std::uint16_t port,
                Socket& v4,
                Socket& v6) const {
        for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
            if (family == IpFamily::v6 && !has_ipv6) break;
            auto socket = open(context, port, family);
            if (!socket) return tl::unexpected(socket.error());
            (family == IpFamily::v6 ? v6 : v4) =
                std::make_unique<net::UdpSocket>(std::move(*socket));
        }
        return {};
    }
};

Result<SideSockets> bind_pair(const PortBinder& binder,
                              std::uint16_t metatraffic,
                              std::uint16_t user) {
    SideSockets pair;
    Status bound =
        binder.bind(net::UdpSocket::unicast, metatraffic, pair.metatraffic, pair.metatraffic_v6);
    if (bound) bound = binder.bind(net::UdpSocket::unicast, user, pair.user, pair.user_v6);
    if (!bound) return tl::unexpected(bound.error());
    return pair;
}

Result<SideSockets> bind_free_index(const PortBinder& binder,
                                    const wire::PortMapping& ports,
                                    std::uint32_t domain) {
    for (std::uint32_t index = first_own_index; index <= max_index; ++index) {
        const auto metatraffic = ports.unicast_metatraffic(domain, index);
        const auto user = ports.unicast_user(domain, index);
        if (!metatraffic || !user) break;
        auto pair = bind_pair(binder, *metatraffic, *user);
        if (pair || pair.error().code != Errc::unavailable) return pair;
    }
    return fail(Errc::unavailable,
                fmt::format("domain {}: no participant index with two free UDP ports from {} on",
                            domain,
                            ports.unicast_metatraffic(domain, first_own_index).value_or(0)));
}

// Whether they are those of an index for daemons below `indexes`.
bool are_among(const service::ParticipantIdentity& stored,
               const wire::PortMapping& ports,
               std::uint32_t domain,
               std::uint32_t indexes) {
    for (std::uint32_t index = first_own_index; index < indexes; ++index) {
        if (ports.unicast_metatraffic(domain, index) == stored.metatraffic_port)
            return ports.unicast_user(domain, index) == stored.user_port;
    }
    return false;
}

Result<service::PerSide<SideSockets>> bind_sides(
    const PortBinder& binder,
    const wire::PortMapping& ports,
    std::uint32_t domain,
    const service::PerSide<std::optional<service::ParticipantIdentity>>& stored,
    std::uint32_t indexes_kept) {
    service::PerSide<SideSockets> sides;
    // Stored ports first for both, so that neither takes the other's.
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        if (!stored[side]) continue;
        const std::uint16_t metatraffic = stored[side]->metatraffic_port;
        const std::uint16_t user = stored[side]->user_port;
        if (!are_among(*stored[side], ports, domain, indexes_kept)) {
            sides[side].moved =
                fmt::format("UDP port {} is not among the ports for the daemon", metatraffic);
        } else if (auto pair = bind_pair(binder, metatraffic, user)) {
            sides[side] = std::move(*pair);
        } else {
            sides[side].moved = fmt::format("UDP port {} or {} is taken", metatraffic, user);
        }
    }
    for (SideSockets& side : sides) {
        if (side.metatraffic) continue;
        auto pair = bind_free_index(binder, ports, domain);
        if (!pair) return tl::unexpected(pair.error());
        pair->moved = std::move(side.moved);
        side = std::move(*pair);
    }
    return sides;
}

// The first base whose whole set of unicast ports for our two participants is free.
Result<std::uint16_t> choose_base(const PortBinder& binder, std::uint32_t domain) {
    for (std::uint32_t base = first_base; base <= last_base; base += base_step) {
        wire::PortMapping ports;
        ports.port_base = static_cast<std::uint16_t>(base);
        // Held together until the set is complete: one free at a time proves nothing.
        std::vector<SideSockets> held;
        for (std::uint32_t index = first_own_index; held.size() < service::side_count; ++index) {
            const auto metatraffic = ports.unicast_metatraffic(domain, index);
            const auto user = ports.unicast_user(domain, index);
            if (!metatraffic || !user) break;
            auto pair = bind_pair(binder, *metatraffic, *user);
            if (!pair) break;
            held.push_back(std::move(*pair));
        }
        if (held.size() == service::side_count) return ports.port_base;
    }
    return fail(Errc::unavailable, fmt::format("domain {}: no port base with free ports", domain));
}

void append_peer(std::vector<Locator>& locators,
                 IpAddress address,
                 std::optional<std::uint16_t> port,
                 const wire::PortMapping& ports,
                 std::uint32_t domain) {
    if (!port) {
        for (std::uint32_t index = 0; index < indexes_tried; ++index) {
            if (const auto tried = ports.unicast_metatraffic(domain, index))
                locators.push_back(Locator::udp(address, *tried));
        }
        return;
    }
    locators.push_back(Locator::udp(address, *port));
}

// IPv4 first. Empty while the name is not resolved, or the named interface does not exist.
std::vector<IpAddress> addresses_of_host(const HostPort& entry, const ResolvedHosts& hosts) {
    if (const auto resolved = hosts.find(entry.host); resolved != hosts.end())
        return resolved->second;
    if (!entry.address) return {};
    if (!entry.address->is_link_local()) return {*entry.address};
    const int zone = net::interface_index(entry.interface_name());
    if (zone == 0) return {};
    return {entry.address->in_zone(zone)};
}

// The socket table shows neither the zone of an address, nor one for a socket that has all.
IpAddress address_to_probe(const IpAddress& bound, std::span<const net::Interface> interfaces) {
    if (bound.is_unspecified()) return IpAddress::loopback(bound.family());
    const auto own = std::ranges::find_if(
        interfaces, [&](const net::Interface& one) { return one.address.matches(bound); });
    return own == interfaces.end() ? bound : own->address;
}

}  // namespace

std::vector<std::optional<Locator>> server_locators(const Config::Network& network,
                                                    const ResolvedHosts& hosts) {
    std::vector<std::optional<Locator>> locators;
    for (const std::string& server : network.discovery_servers) {
        std::optional<Locator>& locator = locators.emplace_back();
        const auto entry = parse_host_port(server);
        if (!entry) continue;
        if (const auto addresses = addresses_of_host(*entry, hosts); !addresses.empty())
            locator = Locator::udp(addresses.front(),
                                   entry->port.value_or(default_discovery_server_port));
    }
    return locators;
}

std::vector<Locator> DomainSockets::metatraffic_locators(service::Side side) const {
    std::vector<Locator> locators;
    for (const net::Interface& interface : interfaces) {
        locators.push_back(
            Locator::udp(interface.address.in_zone(0), sides[side].metatraffic->port()));
    }
    return locators;
}

std::vector<Locator> DomainSockets::user_locators(service::Side side) const {
    std::vector<Locator> locators;
    for (const net::Interface& interface : interfaces) {
        locators.push_back(Locator::udp(interface.address.in_zone(0), sides[side].user->port()));
    }
    return locators;
}

bool DomainSockets::has_ports_of(service::Side side,
                                 const service::ParticipantIdentity& identity) const {
    const SideSockets& own = sides[side];
    return own.metatraffic->port() == identity.metatraffic_port &&
           own.user->port() == identity.user_port;
}

std::vector<discovery::LocalSocket> DomainSockets::local_discovery_sockets(
    std::uint32_t domain) const {
    const bool uses_ipv6 =
        std::ranges::any_of(interfaces, &IpAddress::is_v6, &net::Interface::address);
    const wire::PortMapping ports{.port_base = port_base};
    std::vector<discovery::LocalSocket> found;
    const auto first_port = ports.unicast_metatraffic(domain, 0);
    if (interfaces.empty() || !first_port) return found;
    auto bound = net::bound_udp_sockets();
    // A real table has at least the daemon's own sockets.
    if (!bound || bound->empty()) {
        for (std::uint32_t index = 0; index < first_own_index; ++index) {
            const auto port = ports.unicast_metatraffic(domain, index);
            for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
                if (!port || (family == IpFamily::v6 && !uses_ipv6)) continue;
                found.push_back({.locator = Locator::udp(IpAddress::loopback(family), *port),
                                 .is_guessed = true});
            }
        }
        return found;
    }
    if (const auto more = uses_ipv6 ? net::bound_udp_sockets(IpFamily::v6) : std::nullopt)
        bound->insert(bound->end(), more->begin(), more->end());
    for (const net::BoundSocket& socket : *bound) {
        const auto index =
            static_cast<std::uint32_t>(socket.port - *first_port) / ports.participant_gain;
        if (index > max_index || ports.unicast_metatraffic(domain, index) != socket.port) continue;
        const bool is_own = std::ranges::any_of(sides, [&](const SideSockets& side) {
            return side.metatraffic->port() == socket.port;
        });
        const Locator at = Locator::udp(address_to_probe(socket.address, interfaces), socket.port);
        if (!is_own && !at.is_multicast())
            found.push_back({at, socket.inode, false, socket.address.is_unspecified()});
    }
    return found;
}

Result<DomainSockets> open_sockets(
    boost::asio::io_context& context,
    const Config::Network& network,
    std::uint32_t domain,
    const service::PerSide<std::optional<service::ParticipantIdentity>>& stored,
    bool is_first_of_boot) {
    DomainSockets sockets;
    sockets.has_ipv6 =
        network.ipv6 && net::UdpSocket::unicast(context, 0, IpFamily::v6).has_value();
    const PortBinder binder{context, sockets.has_ipv6};
    auto available = net::system_interfaces(sockets.has_ipv6);
    if (!available) return tl::unexpected(available.error());
    sockets.interfaces = net::select_interfaces(*available, network.interfaces);
    wire::PortMapping ports;
    if (network.port_base) {
        ports.port_base = *network.port_base;
    } else {
        auto base = choose_base(binder, domain);
        if (!base) return tl::unexpected(base.error());
        ports.port_base = *base;
    }
    sockets.port_base = ports.port_base;

    auto sides =
        bind_sides(binder, ports, domain, stored, is_first_of_boot ? indexes_tried : max_index + 1);
    if (!sides) return tl::unexpected(sides.error());
    sockets.sides = std::move(*sides);

    if (!network.multicast) return sockets;
    const auto port = ports.multicast_metatraffic(domain);
    if (!port)
        return fail(Errc::unavailable, fmt::format("domain {} has no multicast port", domain));
    const Status bound =
        binder.bind(net::UdpSocket::multicast, *port, sockets.multicast, sockets.multicast_v6);
    if (!bound) return tl::unexpected(bound.error());
    return sockets;
}

Result<std::vector<Locator>> announce_locators(const Config::Network& network,
                                               std::uint32_t domain,
                                               std::uint16_t port_base,
                                               const ResolvedHosts& hosts) {
    wire::PortMapping ports;
    ports.port_base = port_base;
    std::vector<Locator> locators;
    if (network.multicast) {
        if (const auto port = ports.multicast_metatraffic(domain)) {
            locators.push_back(Locator::udp(wire::spdp_multicast_address, *port));
            for (const IpAddress& group : wire::spdp_ipv6_groups) {
                if (network.ipv6) locators.push_back(Locator::udp(group, *port));
            }
        }
    }
    for (const std::string& peer : network.peers) {
        const auto entry = parse_host_port(peer);
        if (!entry)
            return fail(Errc::invalid_argument,
                        fmt::format("'{}' {}", peer, entry.error().message));
        for (const IpAddress& address : addresses_of_host(*entry, hosts))
            append_peer(locators, address, entry->port, ports, domain);
    }
    return locators;
}

}  // namespace durability::runtime
