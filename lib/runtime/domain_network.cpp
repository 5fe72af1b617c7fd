// Which participants the domain is, and where they can be reached: at the start, and when addresses
// change or somebody else claims to be them.
#include "host/container_bridges.hpp"

#include "base/clock.hpp"
#include "discovery/group_offer.hpp"
#include "model/ip_address.hpp"
#include "runtime/domain_runtime.hpp"
#include "runtime/ipv6_advice.hpp"
#include "runtime/machine_id.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cerrno>
#include <utility>

#include <sys/random.h>

namespace durability::runtime {
namespace {

Result<GuidPrefix> random_prefix(service::Side side) {
    GuidPrefix prefix;
    // The vendor's two octets first (RTPS 2.5, 8.2.4.1); the rest only has to be unique.
    prefix.octets[0] = static_cast<std::uint8_t>(vendor::own.value >> 8U);
    prefix.octets[1] = static_cast<std::uint8_t>(vendor::own.value & 0xffU);
    const auto wanted = static_cast<::ssize_t>(prefix.octets.size() - 2);
    if (::getrandom(prefix.octets.data() + 2, static_cast<std::size_t>(wanted), 0) != wanted) {
        return fail(Errc::io, "read random numbers for a GUID", errno);
    }
    // Where an instance belongs to the strongest writer, the lower GUID wins among equals. Cyclone
    // DDS compares each four octets as a number of its machine, the lowest octet first. A living
    // writer is to win over the replay of one that is gone.
    if (side == service::Side::replay) prefix.octets[2] = prefix.octets[3] = 0xff;
    return prefix;
}

// What an earlier run left.
struct StoredIdentity {
    service::PerSide<std::optional<service::ParticipantIdentity>> sides;
    std::vector<IpAddress> addresses;
    std::optional<Buffer> machine;  // nothing: written by a build that did not look at it
    std::vector<service::PeerRoute> peers;
    bool damaged{false};
};

// Such a peer would go on announcing its endpoints to a group that the daemon has left.
bool was_group_offered(const service::DomainOptions& options) {
    return std::ranges::any_of(options.records, [&](const store::Record& record) {
        if (record.kind != store::RecordKind::peer) return false;
        const auto peer =
            service::decode_peer(record.value, service::string_limits(options.config.limits));
        return peer && discovery::is_offered_group(peer->data, peer->sighting);
    });
}

StoredIdentity stored_identity(const std::vector<store::Record>& records, bool with_ipv6) {
    StoredIdentity stored;
    for (const store::Record& record : records) {
        if (record.kind == store::RecordKind::peer)
            stored.peers.push_back({{}, service::decode_reached(record.value)});
        if (record.kind != store::RecordKind::identity) continue;
        for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
            if (record.key != service::identity_key(side)) continue;
            auto& identity = stored.sides[side];
            identity = service::decode_identity(record.value);
            stored.damaged = stored.damaged || !identity;
        }
        if (record.key == service::addresses_key())
            stored.addresses = service::decode_addresses(record.value).value_or(stored.addresses);
        if (record.key == service::machine_key()) stored.machine = record.value;
    }
    for (const store::Record& record : records) {
        if (with_ipv6 && record.kind == store::RecordKind::identity &&
            record.key == service::ipv6_addresses_key())
            service::append_ipv6_addresses(record.value, stored.addresses);
    }
    return stored;
}

constexpr std::string_view addresses_gone = "the addresses that its peers know no longer exist";
constexpr std::string_view other_machine =
    "the store was written on another machine: it may be a copy";

// A probe names ::1, which a Cyclone DDS node on a link-local address would use and cannot reach.
// Such a node first gets time to announce itself, and to receive an answer without ::1.
Duration probe_delay(std::span<const net::Interface> interfaces,
                     std::span<const discovery::LocalSocket> sockets) {
    const bool is_needed =
        std::ranges::any_of(interfaces, &IpAddress::is_link_local, &net::Interface::address) &&
        std::ranges::any_of(sockets, &Locator::is_udp_v6, &discovery::LocalSocket::locator);
    return std::chrono::milliseconds{is_needed ? 100 : 0};
}

Event no_socket_table(std::uint32_t domain) {
    return service::make_event(
        EventKind::NoSocketTable,
        {{"domain", std::to_string(domain)},
         {"reason", "the kernel's socket table, /proc/thread-self/net/udp, cannot be read"},
         {"effect", "nodes without multicast are found later, by probing all their ports"},
         {"cure", "mount /proc; under systemd-nspawn, add --capability=CAP_NET_ADMIN"}});
}

}  // namespace

Status DomainRuntime::be_new(service::DomainOptions& options,
                             service::Side side,
                             const std::string& reason) {
    auto prefix = random_prefix(side);
    if (!prefix) return tl::unexpected(prefix.error());
    service::DomainOptions::SideOptions& own = options.sides[side];
    if (options.credentials) {
        const auto secret = security::new_secret(*options.credentials);
        if (!secret) return fail(Errc::io, "read random numbers for a key");
        *prefix = secret->prefix;
        own.keys = {*secret};
        report_key_failure(keys_->begin(side, *secret));
    }
    const SideSockets& sockets = sockets_.sides[side];
    own.identity = {*prefix, sockets.metatraffic->port(), sockets.user->port()};
    own.is_new = true;
    if (reason.empty()) return {};
    shared_.events.report_always(service::make_event(EventKind::IdentityReplaced,
                                                     {{"domain", std::to_string(domain_)},
                                                      {"participant", std::string(name(side))},
                                                      {"reason", reason},
                                                      {"prefix", to_string(*prefix)}}),
                                 system_now());
    return {};
}

void DomainRuntime::place(service::DomainOptions& options) const {
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        service::DomainOptions::SideOptions& own = options.sides[side];
        own.metatraffic = sockets_.metatraffic_locators(side);
        own.user = sockets_.user_locators(side);
    }
    options.broadcasts = net::broadcasts_of(sockets_.interfaces);
    options.has_ipv6 = sockets_.has_ipv6;
    if (options.config.network.ipv6) return;
    options.has_unheard_ipv6_nodes = [base = sockets_.port_base, domain = domain_] {
        return has_ipv6_rtps_ports(base, domain);
    };
}

// Peers never authenticate a GUID again while they know it, so a GUID returns only with its keys.
bool DomainRuntime::resume_keys(service::DomainOptions& options,
                                service::Side side,
                                const GuidPrefix& prefix) {
    if (options.credentials) {
        options.sides[side].keys = keys_->resume(side, prefix, *options.credentials);
        return options.sides[side].keys.has_value();
    }
    const bool was_secured = (prefix.octets[0] & 0x80U) != 0;  // DDS Security 1.1, 9.3.3
    if (was_secured) keys_->remove(side);
    return !was_secured;
}

void DomainRuntime::report_key_failure(const Status& status) {
    if (status) return;
    const std::string domain = std::to_string(domain_);
    shared_.events.report(service::make_event(EventKind::KeyFileFailed,
                                              {{"domain", domain},
                                               {"reason", status.error().text()},
                                               {"cure", "free space in store.runtime_directory"}}),
                          domain,
                          system_now());
}

// The identity of an earlier run, if it was on this machine, its ports could be taken again and
// peers can reach it where they did; else a new one, and an event.
Status DomainRuntime::choose_identity(service::DomainOptions& options) {
    const auto seed = random_prefix(service::Side::ingest);
    if (!seed) return tl::unexpected(seed.error());
    options.random_seed.assign(seed->octets.begin(), seed->octets.end());
    StoredIdentity stored = stored_identity(options.records, options.config.network.ipv6);
    auto sockets = open_sockets(
        shared_.context, options.config.network, domain_, stored.sides, options.is_first_of_boot);
    if (!sockets) return tl::unexpected(sockets.error());
    sockets_ = std::move(*sockets);
    wanted_interfaces_ = options.config.network.interfaces;
    auto available = net::system_interfaces(sockets_.has_ipv6);
    if (!available) return tl::unexpected(available.error());
    place(options);
    host_interfaces_ = *available;
    options.own_addresses = net::addresses_of(*available);
    const bool lacks_ipv6 =
        !sockets_.has_ipv6 ||
        (!available->empty() && std::ranges::none_of(options.own_addresses, &IpAddress::is_v6));
    if (options.config.network.ipv6 && lacks_ipv6)
        shared_.events.report_always(ipv6_unavailable(domain_), system_now());

    std::string void_for_both;
    const NetworkChange change = judge_change(
        stored.addresses, sockets_.interfaces, *available, sockets_.interfaces, stored.peers);
    if (change == NetworkChange::replaced) void_for_both = addresses_gone;
    if (!options.config.network.multicast && was_group_offered(options))
        void_for_both = "network.multicast was switched off";
    if (stored.machine && *stored.machine != machine_id()) void_for_both = other_machine;

    bool all_return = true;
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        const auto& earlier = stored.sides[side];
        const bool has_ports = earlier && sockets_.has_ports_of(side, *earlier);
        const bool may_return = has_ports && void_for_both.empty();
        if (may_return && resume_keys(options, side, earlier->prefix)) {
            options.sides[side].identity = *earlier;
            continue;
        }
        all_return = false;
        std::string reason = void_for_both;
        if (!earlier) {
            // The first start replaces nothing.
            reason = stored.damaged ? "the stored identity is not usable" : "";
        } else if (!has_ports) {
            reason = sockets_.sides[side].moved;
        } else if (may_return && !options.is_first_of_boot) {
            reason = "its DDS Security keys are gone, or the security settings have changed";
        }
        if (auto done = be_new(options, side, reason); !done) return done;
    }
    if (!all_return) stored.addresses.clear();
    known_addresses_ = with_addresses(stored.addresses, sockets_.interfaces);
    if (sockets_.interfaces.empty()) report_network();
    return {};
}

std::vector<store::SaveRecord> DomainRuntime::identity_records(
    const service::DomainOptions& options) const {
    std::vector<store::SaveRecord> records;
    const auto add = [&](Buffer key, Buffer value) {
        records.push_back({0, store::RecordKind::identity, std::move(key), std::move(value), true});
    };
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        add(service::identity_key(side), service::encode(options.sides[side].identity));
    }
    add(service::addresses_key(), service::encode(known_addresses_));
    if (sockets_.has_ipv6)
        add(service::ipv6_addresses_key(), service::encode_ipv6_addresses(known_addresses_));
    add(service::machine_key(), machine_id());
    return records;
}

void DomainRuntime::set_networks() {
    const std::set<int> bridges = net::container_bridges(net::system_links());
    std::vector<discovery::Network> networks;
    std::vector<discovery::Network> of_containers;
    for (const net::Interface& interface : host_interfaces_) {
        if (interface.loopback) continue;
        networks.push_back({interface.address, interface.netmask, interface.index});
        if (bridges.contains(interface.index)) of_containers.push_back(networks.back());
    }
    service_->set_networks(networks, of_containers);
}

void DomainRuntime::watch_local_sockets() {
    local_sockets_.start(
        {[this]() -> const discovery::Spdp* {
             if (!service_->announced()) return nullptr;
             return &service_->participant_of(service::Side::ingest).spdp();
         },
         [this, search = Ipv6NodeSearch(sockets_.port_base, domain_)]() mutable {
             const discovery::Spdp& spdp = service_->participant_of(service::Side::ingest).spdp();
             const bool is_idle = !service_->config().network.ipv6 && spdp.participants().empty();
             if (auto event = search.poll(is_idle, system_now().mono)) {
                 shared_.events.report_always(*std::move(event), system_now());
                 on_turn_();
             }
             return sockets_.local_discovery_sockets(domain_);
         },
         [this](std::span<const discovery::LocalSocket> sockets) {
             if (!sockets.empty() && sockets.front().is_guessed)
                 shared_.events.report_always(no_socket_table(domain_), system_now());
             const MonoTime due =
                 after(system_now().mono, probe_delay(sockets_.interfaces, sockets));
             for (const service::Side side : {service::Side::ingest, service::Side::replay})
                 service_->participant_of(side).set_local_sockets(sockets, due);
             service_->look_for_crashes(system_now().mono);
             turn();
         }});
}

void DomainRuntime::on_resolved(bool has_changed) {
    const Config::Network& network = service_->config().network;
    const ResolvedHosts& hosts = resolver_->resolved();
    // open() has seen that the entries are valid.
    if (auto peers = announce_locators(network, domain_, sockets_.port_base, hosts);
        peers && has_changed)
        service_->set_addresses(
            *std::move(peers), server_locators(network, hosts), system_now().mono);
    turn();
}

void DomainRuntime::add_new_addresses() {
    if (stopped_) return;
    const auto available = net::system_interfaces(sockets_.has_ipv6);
    if (!available) return;
    const std::size_t known = host_interfaces_.size();
    for (const net::Interface& interface : *available) {
        if (std::ranges::count(host_interfaces_, interface.address, &net::Interface::address) == 0)
            host_interfaces_.push_back(interface);
    }
    if (host_interfaces_.size() == known) return;
    service_->set_own_addresses(net::addresses_of(host_interfaces_), system_now());
    set_networks();
}

void DomainRuntime::look_at_network() {
    if (stopped_) return;
    resolver_->refresh();
    const auto available = net::system_interfaces(sockets_.has_ipv6);
    // It will be asked again with the next change; what is in use stays.
    if (!available) return;
    service_->set_own_addresses(net::addresses_of(*available), system_now());
    host_interfaces_ = *available;
    set_networks();
    // The interface of a link-local peer or server may have appeared.
    if (sockets_.has_ipv6) on_resolved(true);
    std::vector<net::Interface> chosen = net::select_interfaces(*available, wanted_interfaces_);
    const Now now = system_now();
    std::vector<service::PeerRoute> peers = service_->peer_routes(now.mono);
    for (service::PeerRoute& peer : peers) {
        if (!peer.at.empty()) peer.reached_from = net::source_towards(peer.at.front());
    }
    const NetworkChange change =
        judge_change(known_addresses_, sockets_.interfaces, *available, chosen, peers);
    if (change != NetworkChange::none) sockets_.interfaces = std::move(chosen);
    if (groups_) groups_->on_links_changed();
    if (change == NetworkChange::none) return;
    report_network();
    // Participants that are about to begin find the addresses there.
    if (replacing_) return;
    if (change == NetworkChange::replaced) return replace_participants(std::string(addresses_gone));

    const std::vector<IpAddress> known = with_addresses(known_addresses_, sockets_.interfaces);
    if (known != known_addresses_) {
        known_addresses_ = known;
        store::Command command = store::SaveRecord{0,
                                                   store::RecordKind::identity,
                                                   service::addresses_key(),
                                                   service::encode(known_addresses_),
                                                   false};
        std::ignore = store_->submit(command);
        if (sockets_.has_ipv6) {
            command = store::SaveRecord{0,
                                        store::RecordKind::identity,
                                        service::ipv6_addresses_key(),
                                        service::encode_ipv6_addresses(known_addresses_),
                                        false};
            std::ignore = store_->submit(command);
        }
    }
    for (const service::Side side : {service::Side::ingest, service::Side::replay}) {
        participant::Participant& participant = service_->participant_of(side);
        participant.set_broadcasts(net::broadcasts_of(sockets_.interfaces));
        participant.set_locators(
            sockets_.metatraffic_locators(side), sockets_.user_locators(side), now.mono);
    }
    turn();
}

void DomainRuntime::report_network() {
    if (sockets_.interfaces.empty()) {
        const std::string_view kind = sockets_.has_ipv6 ? "IP" : "IPv4";
        const std::string reason =
            wanted_interfaces_.empty()
                ? fmt::format("no interface is up with an {} address", kind)
                : fmt::format("none of network.interfaces is up with an {} address: {}",
                              kind,
                              fmt::join(wanted_interfaces_, ", "));
        shared_.events.report_always(
            service::make_event(EventKind::NoNetwork,
                                {{"domain", std::to_string(domain_)}, {"reason", reason}}),
            system_now());
        return;
    }
    std::vector<std::string> names;
    for (const net::Interface& interface : sockets_.interfaces)
        names.push_back(fmt::format("{} {}", interface.name, to_string(interface.address)));
    shared_.events.report_always(
        service::make_event(EventKind::NetworkChanged,
                            {{"domain", std::to_string(domain_)},
                             {"uses", fmt::format("{}", fmt::join(names, ", "))}}),
        system_now());
}

}  // namespace durability::runtime
