#include "service/peers/discovery_servers.hpp"

#include "base/byte_writer.hpp"
#include "base/crc32c.hpp"
#include "base/invariant.hpp"
#include "model/host_port.hpp"
#include "service/core/timing.hpp"
#include "service/peers/unusable_input.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::service {
namespace {

// Clients send nothing unasked, so they are probed this often.
constexpr Duration client_check_period = std::chrono::seconds{3};
// For a server to list the endpoints of a client that it has listed.
constexpr Duration endpoint_listing_time = std::chrono::seconds{10};

// The id is stored with the publishers, so its definition must not change.
discovery::ServerId id_of_server(const std::string& entry) {
    const auto parsed = parse_host_port(entry);
    if (!invariant(parsed.has_value(), "a configuration in force has been checked")) return 0;
    const std::string text =
        fmt::format("{}:{}", parsed->host, parsed->port.value_or(default_discovery_server_port));
    return crc32c(Buffer(text.begin(), text.end()));
}

bool is_another_daemon(const discovery::ParticipantData& client) {
    return std::ranges::any_of(client.properties, [](const auto& property) {
        return property.first == discovery::own_role_property;
    });
}

}  // namespace

DiscoveryServers::DiscoveryServers(Context& context,
                                   const Participants& participants,
                                   const DomainOptions& options)
    : context_(context), participants_(participants) {
    const discovery::ParticipantData& host = participants[Side::ingest]->spdp().own();
    const Limits& limits = context.config.limits;
    for (const std::string& entry : context.config.network.discovery_servers) {
        discovery::ServerLinkOptions link{
            options.random_seed, limits.remote_participants + side_count, string_limits(limits)};
        ByteWriter seed(link.seed);
        seed.bytes(host.guid.prefix.octets);
        seed.u64(servers_.size());
        servers_.push_back({entry, id_of_server(entry), {host, std::move(link)}});
    }
    set_addresses(options.server_addresses);
}

void DiscoveryServers::set_addresses(std::span<const std::optional<Locator>> addresses) {
    for (std::size_t i = 0; i < std::min(addresses.size(), servers_.size()); ++i) {
        if (const std::optional<Locator>& address = addresses[i])
            servers_[i].link.set_address(*address);
    }
}

void DiscoveryServers::receive(ByteView datagram, MonoTime now) {
    for (Server& server : servers_)
        server.link.receive(datagram, now);
}

void DiscoveryServers::on_refused(const Locator& locator) {
    for (Server& server : servers_)
        server.link.on_refused(locator);
}

void DiscoveryServers::goodbye(MonoTime now) {
    for (Server& server : servers_)
        server.link.goodbye(now);
}

std::optional<rtps::Transmit> DiscoveryServers::next_transmit() {
    for (Server& server : servers_) {
        while (auto transmit = server.link.next_transmit()) {
            if (!participants_[Side::ingest]->spdp().refuses(transmit->to.front())) return transmit;
        }
    }
    return std::nullopt;
}

void DiscoveryServers::on(Server& server, const discovery::ServerFound& found, Now now) {
    server.found = now.mono;
    if (const auto address = server.link.address()) {
        for (const auto& participant : participants_)
            participant->announcer().add_server(server.id, found.prefix, *address);
    }
    context_.events.report_always(
        context_.domain_event(EventKind::DiscoveryServerFound,
                              {{"server", server.name}, {"participant", to_string(found.prefix)}}),
        now);
}

void DiscoveryServers::on(const Server& server, const discovery::ServerLost& lost, Now now) {
    for (const auto& participant : participants_) {
        participant->announcer().remove_server(server.id);
        for (const GuidPrefix& client : lost.clients) {
            if (!is_listed(client)) participant->release_client(client, now.mono);
        }
    }
    unconfirmed_.clear();
    context_.events.report_always(
        context_.domain_event(EventKind::DiscoveryServerLost,
                              {{"server", server.name},
                               {"reason", std::string(lost.reason)},
                               {"cure", "check that the server runs and can be reached"}}),
        now);
}

// Daemons meet by simple discovery only. Through a server, they would pass on the samples of
// ordinary nodes that cannot discover each other.
void DiscoveryServers::on(const Server& server, const discovery::ClientListed& client, Now now) {
    const auto address = server.link.address();
    if (!address || is_another_daemon(client.data)) return;
    const GuidPrefix& prefix = client.data.guid.prefix;
    // A session begins with the clients that the server has already.
    const MonoTime relayed = now.mono - Timing::server_relay;
    const MonoTime unlisted_at = relayed > server.found ? relayed : MonoTime::min();
    for (const auto& participant : participants_) {
        participant->add_client(client.data, server.id, *address, unlisted_at, now.mono);
        if (!client.is_new) continue;
        for (const auto* known : {&participant->sedp().writers(), &participant->sedp().readers()}) {
            for (auto at = known->lower_bound({prefix, {}});
                 at != known->end() && at->first.prefix == prefix;
                 ++at)
                unconfirmed_[at->first] = after(now.mono, endpoint_listing_time);
        }
    }
}

void DiscoveryServers::on(const Server& /*server*/,
                          const discovery::ClientLeft& left,
                          Now /*now*/) {
    if (left.reason == discovery::LossReason::lease_expired && is_listed(left.prefix)) return;
    for (const auto& participant : participants_)
        participant->remove_client(left.prefix, left.reason);
}

void DiscoveryServers::on(const Server& server,
                          const discovery::EndpointData& endpoint,
                          Now /*now*/) {
    unconfirmed_.erase(endpoint.guid);
    for (const auto& participant : participants_) {
        if (endpoint.guid.prefix == participant->spdp().own().guid.prefix)
            participant->announcer().note_listed(server.id, endpoint.guid.entity);
        participant->add_client_endpoint(endpoint);
    }
}

void DiscoveryServers::on(const Server& /*server*/,
                          const discovery::UnusableEndpoint& endpoint,
                          Now /*now*/) {
    for (const auto& participant : participants_)
        participant->refuse_client_endpoint(endpoint);
}

void DiscoveryServers::on(const Server& /*server*/,
                          const discovery::EndpointLeft& left,
                          Now /*now*/) {
    for (const auto& participant : participants_)
        participant->remove_client_endpoint(left.guid);
}

void DiscoveryServers::on(const Server& /*server*/,
                          const discovery::MalformedAnnouncement& malformed,
                          Now now) {
    report_unusable(context_, malformed, Side::ingest, now);
}

bool DiscoveryServers::is_listed(const GuidPrefix& client) const {
    return std::ranges::any_of(
        servers_, [&](const Server& server) { return server.link.clients().contains(client); });
}

void DiscoveryServers::check_clients(MonoTime now) {
    next_check_ = after(now, client_check_period);
    for (const auto& participant : participants_) {
        for (const auto& [prefix, remote] : participant->spdp().participants()) {
            if (remote.is_client()) participant->probe_participant(prefix);
        }
        for (const auto& [guid, until] : unconfirmed_) {
            if (until <= now) participant->remove_client_endpoint(guid);
        }
    }
    std::erase_if(unconfirmed_, [now](const auto& entry) { return entry.second <= now; });
}

void DiscoveryServers::tick(Now now) {
    if (servers_.empty()) return;
    for (Server& server : servers_) {
        server.link.tick(now.mono);
        while (const auto event = server.link.next_event())
            std::visit([&](const auto& news) { on(server, news, now); }, *event);
    }
    if (now.mono >= next_check_) check_clients(now.mono);
}

MonoTime DiscoveryServers::next_deadline() const {
    MonoTime due = MonoTime::max();
    for (const Server& server : servers_)
        due = std::min({due, server.link.next_deadline(), next_check_});
    return due;
}

std::vector<DiscoveryServerStatus> DiscoveryServers::status() const {
    std::vector<DiscoveryServerStatus> result;
    for (const Server& server : servers_) {
        const auto clients = std::ranges::count_if(server.link.clients(), [&](const auto& client) {
            return participants_[Side::ingest]->is_client(client);
        });
        result.push_back(
            {server.name, server.link.server().has_value(), static_cast<std::uint64_t>(clients)});
    }
    return result;
}

std::vector<std::string> DiscoveryServers::remarks(const std::string& topic) const {
    const std::set<Guid>& endpoints = participants_[Side::ingest]->sedp().of_topic(topic);
    std::vector<std::string> result;
    for (const Server& server : servers_) {
        const auto is_of_client = [&](const Guid& endpoint) {
            return server.link.clients().contains(endpoint.prefix);
        };
        if (!server.link.address()) {
            result.push_back(fmt::format(
                "the name of the discovery server {} has no address, so its clients are not known",
                server.name));
        } else if (!server.link.server()) {
            result.push_back(fmt::format(
                "no answer from the discovery server {}, so its new clients are not known; check "
                "that it runs, and network.discovery_servers",
                server.name));
        } else if (std::ranges::none_of(endpoints, is_of_client)) {
            result.push_back(
                fmt::format("the discovery server {} answers, and knows no client with this topic",
                            server.name));
        }
    }
    return result;
}

}  // namespace durability::service
