// The part of Spdp that works out where a participant is and whether it is confined to its host.
#include "discovery/host_networks.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/peer_facts.hpp"
#include "discovery/spdp.hpp"
#include "model/ip_address.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

// Fast DDS answers a new participant by unicast and by multicast, in either order.
constexpr Duration multicast_wait = std::chrono::milliseconds{30};

std::vector<IpAddress> ip_addresses(const std::vector<Locator>& locators) {
    std::vector<IpAddress> addresses(locators.size());
    std::ranges::transform(locators, addresses.begin(), &Locator::ip);
    return addresses;
}

void set_families(const RemoteParticipant& remote, Location& location) {
    std::vector<IpAddress> addresses = ip_addresses(remote.data.default_unicast);
    addresses.push_back(remote.metatraffic->locators.front().ip());
    // Another daemon names one family in each announcement.
    addresses.insert(
        addresses.end(), remote.sighting.sources.begin(), remote.sighting.sources.end());
    location.has_ipv4 = std::ranges::any_of(addresses, &IpAddress::is_v4);
    location.has_ipv6 = std::ranges::any_of(addresses, &IpAddress::is_v6);
}

Scope scope_of(const RemoteParticipant& remote) {
    const std::vector<Locator>& announced = remote.data.default_unicast;
    const bool has_tcp = std::ranges::any_of(announced, &Locator::is_tcp_v4);
    return {remote.sighting.servers,
            !has_tcp || std::ranges::any_of(announced, &Locator::is_udp),
            has_tcp};
}

}  // namespace

void Spdp::set_announce_to(std::vector<Locator> locators, MonoTime now) {
    if (locators == options_.announce_to) return;
    std::map<GuidPrefix, Location> before;
    for (const auto& [prefix, remote] : participants_)
        before[prefix] = location_of(prefix);
    options_.announce_to = std::move(locators);
    everybody_ = std::make_shared<rtps::Destination>(
        rtps::Destination{unknown_prefix, options_.announce_to, vendor::unknown});
    for (auto& [prefix, remote] : participants_) {
        locate(remote);
        if (location_of(prefix) != before.at(prefix) && !unreported_.contains(prefix))
            events_.emplace_back(ParticipantChanged{remote.data});
    }
    if (next_announcement_ != MonoTime::max()) announce_soon(now);
}

void Spdp::set_networks(std::vector<Network> networks, std::vector<Network> of_containers) {
    networks_ = std::move(networks);
    container_networks_ = std::move(of_containers);
    for (auto& [prefix, remote] : participants_)
        locate(remote);
}

bool Spdp::is_own_address(IpAddress address) const {
    const std::vector<Locator>& own = own_.default_unicast;
    return address.is_loopback() || std::ranges::find(own, address, &Locator::ip) != own.end() ||
           std::ranges::any_of(networks_,
                               [&](const Network& one) { return one.address.matches(address); });
}

// Without multicast of its own the daemon cannot tell.
bool Spdp::lacks_multicast(const RemoteParticipant& remote) const {
    return !remote.is_client() && !remote.sighting.uses_multicast &&
           remote.data.metatraffic_multicast.empty() &&
           std::ranges::any_of(options_.announce_to, &Locator::is_multicast);
}

bool Spdp::has_remote_peers() const {
    return std::ranges::any_of(options_.announce_to, [this](const Locator& peer) {
        return !peer.is_multicast() && !is_own_address(peer.ip());
    });
}

void Spdp::locate(RemoteParticipant& remote) const {
    const std::vector<Locator>& announced = remote.data.default_unicast;
    Sighting& sighting = remote.sighting;
    sighting.is_local =
        sighting.is_local || std::ranges::any_of(sighting.sources, [this](IpAddress source) {
            return is_own_address(source);
        });
    const bool is_local = sighting.sources.empty() ? is_same_host(announced, own_.default_unicast)
                                                   : sighting.is_local;
    remote.metatraffic->is_on_this_host = remote.user->is_on_this_host = is_local;
    // A participant on another host is told only one address anyway; see name_only().
    remote.metatraffic->endpoint_locator =
        is_local && peer_facts(remote.data.vendor).needs_single_locator
            ? nearest_own(announced, own_.default_unicast)
            : std::nullopt;
    remote.had_several_paths = remote.had_several_paths || has_several_paths(remote);
    const bool chose_loopback =
        keeps_to_loopback(announced) && (!sighting.predates_network || !is_local);
    remote.keeps_to_host =
        chose_loopback || (is_local && lacks_multicast(remote) && !has_remote_peers());
}

void Spdp::note_sighting(RemoteParticipant& remote,
                         const std::optional<Locator>& came_from,
                         bool by_multicast) {
    Sighting& sighting = remote.sighting;
    const bool starts_multicast = by_multicast && !std::exchange(sighting.uses_multicast, true);
    const bool is_new_source =
        came_from && sighting.sources.size() < Sighting::max_sources &&
        std::ranges::find(sighting.sources, came_from->ip()) == sighting.sources.end();
    if (is_new_source) sighting.sources.push_back(came_from->ip());
    if (!starts_multicast && !is_new_source) return;
    locate(remote);
    const GuidPrefix prefix = remote.data.guid.prefix;
    if (unreported_.contains(prefix)) {
        if (starts_multicast) report_found(prefix);
    } else if (starts_multicast) {
        events_.emplace_back(ParticipantChanged{remote.data});
    }
}

void Spdp::report_when_located(const RemoteParticipant& remote, MonoTime now) {
    const GuidPrefix prefix = remote.data.guid.prefix;
    unreported_[prefix] = {after(now, multicast_wait), !remote.confirmed};
    if (!remote.user->is_on_this_host || !lacks_multicast(remote)) report_found(prefix);
}

void Spdp::report_found(GuidPrefix prefix) {
    const auto entry = unreported_.find(prefix);
    if (entry == unreported_.end()) return;
    const RemoteParticipant& remote = participants_.at(prefix);
    if (remote.admission == Admission::pending) {
        entry->second.due = MonoTime::max();  // until it is admitted
        return;
    }
    events_.emplace_back(
        ParticipantFound{remote.data, remote.metatraffic, remote.user, entry->second.returning});
    unreported_.erase(entry);
}

void Spdp::report_overdue(MonoTime now) {
    for (auto entry = unreported_.begin(); entry != unreported_.end();) {
        const auto [prefix, unreported] = *entry++;
        if (unreported.due <= now) report_found(prefix);
    }
}

Location Spdp::location_of(const GuidPrefix& prefix) const {
    const RemoteParticipant* remote = find(prefix);
    if (remote == nullptr) return {.is_local = false};
    Location location{.is_local = remote->user->is_on_this_host,
                      .is_confined = remote->keeps_to_host,
                      .has_only_loopback = keeps_to_loopback(remote->data.default_unicast)};
    location.scope = scope_of(*remote);
    set_families(*remote, location);
    if (location.is_local) {
        location.is_unicast_peer = lacks_multicast(*remote);
        split_networks(networks_, ip_addresses(remote->data.default_unicast), location);
        return location;
    }
    // Another host also announces its private subnets, which may be numbered like ours.
    const std::vector<IpAddress> addresses = remote->sighting.sources.empty()
                                                 ? ip_addresses(remote->metatraffic->locators)
                                                 : remote->sighting.sources;
    location.host = to_string(addresses.front());
    if (location.has_ipv6)
        identify_host(networks_, addresses, remote->data.default_unicast, location);
    location.is_in_container =
        !remote->sighting.sources.empty() &&
        std::ranges::any_of(container_networks_, [&](const Network& network) {
            return network.contains(addresses.front());
        });
    location.is_unicast_peer =
        std::ranges::find_first_of(options_.announce_to,
                                   location.has_ipv6 ? location.host_addresses : addresses,
                                   {},
                                   &Locator::ip) != options_.announce_to.end();
    split_networks(networks_, addresses, location);
    // A host behind a router belongs to the network through which it reaches this host.
    if (location.networks.empty()) split_networks(networks_, remote->reaches_us_at, location);
    return location;
}

}  // namespace durability::discovery
