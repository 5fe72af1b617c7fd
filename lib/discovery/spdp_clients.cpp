// The part of Spdp for participants that a discovery server lists. They get no announcements, and
// their lease is the server's business for as long as it lists them.
#include "discovery/host_networks.hpp"
#include "discovery/locator_choice.hpp"
#include "discovery/spdp.hpp"

#include <algorithm>
#include <utility>

namespace durability::discovery {

// No datagram shows where a client is, so this picks the likeliest of its addresses. follow_path()
// corrects the choice.
std::optional<Locator> Spdp::presumed_source(const ParticipantData& client,
                                             const Locator& server) const {
    const std::vector<Locator>& announced = client.default_unicast;
    if (announced.empty()) return std::nullopt;
    const auto is_own = [this](const Locator& one) { return is_own_address(one.ip()); };
    if (std::ranges::all_of(announced, is_own)) {
        // The loopback of a remote server's client is not this host's.
        if (keeps_to_loopback(announced) && !is_own(server)) return std::nullopt;
        return announced.front();
    }
    const auto rank = [&](const Locator& one) {
        if (is_own(one)) return 0;
        if (refuses(one)) return 1;
        if (one.ip().matches(server.ip())) return 4;
        if (one.ip().is_link_local()) return 1;
        const auto has_it = [&](const Network& network) { return network.contains(one.ip()); };
        return std::ranges::any_of(networks_, has_it) ? 3 : 2;
    };
    Locator likeliest = std::ranges::max(announced, {}, rank);
    if (likeliest.ip().is_link_local()) likeliest.zone = link_of(server.ip(), networks_);
    return likeliest;
}

void Spdp::add_client(
    ParticipantData data, ServerId id, const Locator& server, MonoTime unlisted_at, MonoTime now) {
    const GuidPrefix prefix = data.guid.prefix;
    const auto known = participants_.find(prefix);
    if (is_ignored(prefix) || (known != participants_.end() && !known->second.is_client())) return;
    // Servers and clients ignore domain ids, and clients exchange no SPDP or SEDP with each other.
    data.domain_id.reset();
    data.builtin_endpoints &= ~builtin_endpoint::discovery;
    drop_unusable_locators(data);
    const std::optional<Locator> source = presumed_source(data, server);
    if (!source || !is_for_us(data, prefix)) return note_hidden(data, data.vendor, now);
    if (!is_own_address(source->ip())) {
        std::erase_if(data.metatraffic_unicast, is_loopback);
        std::erase_if(data.default_unicast, is_loopback);
    }
    if (known != participants_.end())
        return update_client(known->second, std::move(data), id, *source, now);
    const VendorId vendor = data.vendor;
    Sighting sighting{.sources = {source->ip()}, .servers = {id}};
    RemoteParticipant* const remote =
        add(std::move(data), vendor, source, std::move(sighting), now);
    if (remote == nullptr) return;
    remote->confirmed = remote->is_listed = true;
    remote->unlisted_at = unlisted_at;
    acquaint(*remote);
    report_when_located(*remote, now);
}

void Spdp::update_client(RemoteParticipant& remote,
                         ParticipantData data,
                         ServerId id,
                         const Locator& source,
                         MonoTime now) {
    // The server's word says nothing about when the client was last alive, or about its path.
    const MonoTime heard = remote.heard;
    update(remote, std::move(data), remote.confirmed ? std::nullopt : std::optional(source), now);
    remote.heard = heard;
    acquaint(remote);
    if (!std::exchange(remote.is_listed, true)) remote.found = now;
    remote.confirmed = true;
    std::vector<ServerId>& servers = remote.sighting.servers;
    if (std::ranges::find(servers, id) != servers.end()) return;
    servers.push_back(id);
    events_.emplace_back(ParticipantChanged{remote.data});
}

void Spdp::release_client(const GuidPrefix& prefix, MonoTime now) {
    const auto known = participants_.find(prefix);
    if (known == participants_.end() || !std::exchange(known->second.is_listed, false)) return;
    // A whole lease from now, in which the client can answer a probe.
    lease_checks_.erase({known->second.checked_at, prefix});
    known->second.checked_at = after(now, lease_of(known->second));
    lease_checks_.emplace(known->second.checked_at, prefix);
}

void Spdp::remove_client(const GuidPrefix& prefix, LossReason reason) {
    const RemoteParticipant* const remote = find(prefix);
    if (remote != nullptr && remote->is_client()) remove(prefix, reason);
}

}  // namespace durability::discovery
