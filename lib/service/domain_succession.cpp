// What outlives a domain's participants: what others need to take their place, and what is known of
// peers.
#include "service/core/crash_cover.hpp"
#include "service/domain_service.hpp"
#include "service/replay/replay.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

void DomainService::probe_covered(Now now) {
    for (const auto& [key, group] : groups_.all()) {
        for (const auto& [guid, writer] : group->writers) {
            if (is_crash_cover(*group) && writer.location.is_local)
                participants_[Side::ingest]->probe_writer(guid, now.mono);
        }
    }
}

void DomainService::end(Now now) {
    if (ended_) return;
    if (announced_) {
        // The last samples are handed over however much the store has to do.
        context_.store_blocked = false;
        turn(now);
        replay_->save_progress();
    }
    ended_ = true;
    announced_ = serving_ = false;
    announce_due_ = MonoTime::max();
}

DomainOptions DomainService::successor() const {
    DomainOptions options;
    options.domain = options_.domain;
    options.config = options_.config;
    options.announce_to = options_.announce_to;
    options.own_addresses = gate_.own_addresses();
    options.host_name = options_.host_name;
    options.last_ticket = context_.last_ticket;
    options.given_types = given_types_;
    options.limits = context_.limits;
    return options;
}

std::vector<PeerRoute> DomainService::peer_routes(MonoTime now) const {
    std::vector<PeerRoute> routes;
    const auto add = [&](const rtps::Destination& peer, std::vector<std::uint32_t> reaches_us_at) {
        PeerRoute& route = routes.emplace_back();
        for (const Locator& locator : peer.locators)
            route.at.push_back(locator.ipv4());
        route.reaches_us_at = std::move(reaches_us_at);
    };
    // A peer may know one of the two participants alone: what it sent to the other was lost.
    for (const auto& participant : participants_) {
        const discovery::Spdp& spdp = participant->spdp();
        for (const auto& [prefix, remote] : spdp.participants()) {
            add(*remote.metatraffic, remote.reaches_us_at);
            // It may be found in another network. What we have as well leads to nobody: every
            // machine has a bridge for its containers.
            std::vector<std::uint32_t>& at = routes.back().at;
            for (const Locator& locator : remote.data.metatraffic_unicast) {
                const std::uint32_t address = locator.ipv4();
                const bool is_known = std::ranges::find(at, address) != at.end();
                const bool is_ours = std::ranges::find(gate_.own_addresses(), address) !=
                                     gate_.own_addresses().end();
                if (!is_known && !is_ours) at.push_back(address);
            }
        }
        for (const discovery::MissedParticipant& missed : spdp.missed(now))
            add(*missed.metatraffic, missed.reaches_us_at);
    }
    return routes;
}

void DomainService::remember_peer(Side side, const GuidPrefix& prefix) {
    // It may have gone within the same datagram.
    const discovery::RemoteParticipant* remote = participants_[side]->spdp().find(prefix);
    // Nor is one worth it that has not answered yet: whoever announced it may be somebody else.
    if (remote == nullptr || remote->metatraffic->is_stranger) return;
    context_.save(store::RecordKind::peer,
                  peer_key(prefix),
                  encode(RememberedPeer{remote->data, remote->reaches_us_at, remote->sighting}));
}

void DomainService::forget_peer(const GuidPrefix& prefix) {
    const bool is_known = std::ranges::any_of(participants_, [&](const auto& participant) {
        return participant->spdp().find(prefix) != nullptr;
    });
    if (!is_known) context_.erase(store::RecordKind::peer, peer_key(prefix));
}

}  // namespace durability::service
