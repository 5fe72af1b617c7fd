#include "service/peers/peer_records.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

void PeerRecords::restore(const store::Record& record, bool is_new_identity) {
    if (record.kind != store::RecordKind::peer) return;
    auto peer = decode_peer(record.value, string_limits(context_.config.limits));
    if (!peer) return;
    if (is_new_identity) peer->reaches_us_at.clear();
    if (!context_.config.network.multicast) peer->sighting.uses_multicast = false;
    restored_.push_back(*std::move(peer));
}

void PeerRecords::start(MonoTime now) {
    for (const auto& participant : participants_) {
        for (const RememberedPeer& peer : restored_)
            participant->restore_peer(peer.data, now, peer.reaches_us_at, peer.sighting);
    }
    // After network.ipv6 was turned off, no lease would ever end these records.
    for (const RememberedPeer& peer : restored_) {
        if (std::ranges::any_of(peer.data.metatraffic_unicast, &Locator::is_udp_v6))
            erase(peer.data.guid.prefix);
    }
    restored_.clear();
}

void PeerRecords::on_event(const participant::ParticipantEvent& event, Side side) {
    if (const auto* peer = std::get_if<discovery::ParticipantFound>(&event)) {
        if (!peer->returning) save(side, peer->data.guid.prefix);
    } else if (const auto* moved = std::get_if<discovery::ParticipantChanged>(&event)) {
        save(side, moved->data.guid.prefix);
    } else if (const auto* reached = std::get_if<discovery::ParticipantReachesUs>(&event)) {
        save(side, reached->prefix);
    } else if (const auto* gone = std::get_if<discovery::ParticipantLost>(&event)) {
        erase(gone->prefix);
    }
}

void PeerRecords::save(Side side, const GuidPrefix& prefix) {
    // The peer may have gone within the same datagram.
    const discovery::RemoteParticipant* remote = participants_[side]->spdp().find(prefix);
    // Until a peer has answered, its announcement may be forged.
    if (remote == nullptr || remote->metatraffic->is_stranger) return;
    context_.save(store::RecordKind::peer,
                  peer_key(prefix),
                  encode(RememberedPeer{remote->data, remote->reaches_us_at, remote->sighting}));
}

void PeerRecords::erase(const GuidPrefix& prefix) {
    const bool is_known = std::ranges::any_of(participants_, [&](const auto& participant) {
        return participant->spdp().find(prefix) != nullptr;
    });
    if (!is_known) context_.erase(store::RecordKind::peer, peer_key(prefix));
}

std::vector<PeerRoute> PeerRecords::routes(std::span<const IpAddress> own_addresses,
                                           MonoTime now) const {
    std::vector<PeerRoute> routes;
    const auto add = [&](const rtps::Destination& peer, std::vector<IpAddress> reaches_us_at) {
        PeerRoute& route = routes.emplace_back();
        for (const Locator& locator : peer.locators)
            route.at.push_back(locator.ip());
        route.reaches_us_at = std::move(reaches_us_at);
    };
    // A peer may know one of the two participants alone: what it sent to the other was lost.
    for (const auto& participant : participants_) {
        const discovery::Spdp& spdp = participant->spdp();
        for (const auto& [prefix, remote] : spdp.participants()) {
            add(*remote.metatraffic, remote.reaches_us_at);
            // The peer may appear in another network. An address that this host has too does not
            // lead there: every machine has a bridge for its containers.
            std::vector<IpAddress>& at = routes.back().at;
            for (const Locator& locator : remote.data.metatraffic_unicast) {
                const IpAddress address = locator.ip();
                const bool is_known = std::ranges::find(at, address) != at.end();
                const bool is_ours =
                    std::ranges::find(own_addresses, address) != own_addresses.end();
                if (!is_known && !is_ours) at.push_back(address);
            }
        }
        for (const discovery::MissedParticipant& missed : spdp.missed(now))
            add(*missed.metatraffic, missed.reaches_us_at);
    }
    return routes;
}

}  // namespace durability::service
