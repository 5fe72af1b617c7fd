// The part of PeerServices that decides which daemon serves one reader, and answers its question.
#include "discovery/location.hpp"
#include "discovery/matching.hpp"
#include "service/peers/peer_services.hpp"

#include <algorithm>

namespace durability::service {

MonoTime PeerServices::acquainted_at() const {
    if (started_ == MonoTime::max()) return MonoTime::max();
    // Those that were there before are waited for a little longer.
    const bool misses_any = std::ranges::any_of(
        peers_, [](const auto& entry) { return entry.second.alive && !entry.second.confirmed; });
    return after(
        started_,
        misses_any ? std::max(window(), Timing::peer_rediscovery) : Timing::peer_discovery);
}

bool PeerServices::matches(const Peer& peer, const discovery::EndpointData& reader) const {
    const auto writers = peer.writers.find(reader.topic);
    if (writers == peer.writers.end()) return false;
    return std::ranges::any_of(writers->second, [&](const Guid& guid) {
        const discovery::EndpointData* writer = replay_.sedp().find_writer(guid);
        if (writer == nullptr) return false;
        return discovery::match(*writer, reader) == discovery::MismatchReason::none ||
               discovery::may_match(*writer, reader);
    });
}

bool PeerServices::defers_to(const Peer& peer, const std::string& topic) const {
    const Deferrals::Keeper* const keeper = deferrals_.keeper_of(topic);
    const Membership& set = peer.said.membership;
    return keeper != nullptr && (set.name == keeper->name || set.others.contains(keeper->name));
}

bool PeerServices::is_set_near(const Membership& set, const Location& reader) const {
    if (set == own_.membership && reader.is_local) return true;
    return std::ranges::any_of(peers_, [&](const auto& entry) {
        const auto& [prefix, peer] = entry;
        const Location there = replay_.spdp().location_of(prefix);
        return peer.alive && (peer.said.membership == set || set.includes(peer.said.membership)) &&
               there.is_local == reader.is_local && discovery::have_same_host(there, reader);
    });
}

PeerServices::Lead PeerServices::lead_of(const Peer& peer,
                                         const std::string& topic,
                                         const Location& reader) const {
    if (!peer.alive || !is_unrelated(peer)) return Lead::by_rank;
    const bool is_deferred = deferrals_.keeper_of(topic) != nullptr;
    if (is_deferred != peer.said.defers.contains(topic))
        return is_deferred ? Lead::theirs : Lead::ours;
    const ServiceRank own = own_rank();
    if (own.priority != peer.rank().priority || own.has_members != peer.rank().has_members)
        return Lead::by_rank;
    // Two hosts that were installed from one image have the same name.
    const bool is_alone = !own.has_members;
    const Location there = replay_.spdp().location_of(peer.prefix);
    const bool is_near = is_alone ? reader.is_local : is_set_near(own_.membership, reader);
    const bool is_peer_near =
        is_alone ? there.is_local == reader.is_local && discovery::have_same_host(there, reader)
                 : is_set_near(peer.said.membership, reader);
    if (is_near == is_peer_near) return Lead::by_rank;
    return is_near ? Lead::ours : Lead::theirs;
}

PeerClaim PeerServices::claim_of(const Peer& peer,
                                 const ServedGroup& group,
                                 const discovery::EndpointData& reader,
                                 MonoTime appeared) const {
    const GuidPrefix& prefix = peer.prefix;
    const Location location = replay_.spdp().location_of(reader.guid.prefix);
    PeerClaim claim;
    claim.rank = peer.rank();
    claim.alive = peer.alive;
    claim.confirmed = peer.confirmed;
    claim.heard = peer.heard;
    claim.matches = matches(peer, reader);
    claim.knows = peer.may_know(reader.guid.prefix);
    claim.decided_by =
        after(std::max(appeared, peer.turn_since), std::max(window(), Timing::peer_announcement));
    claim.takes = peer.said.takes.contains(reader.guid.prefix);
    if (const discovery::RemoteParticipant* remote = replay_.spdp().find(prefix);
        remote != nullptr && !peer.is_local) {
        claim.is_farther = location.is_local;
        claim.is_nearer = !location.is_local &&
                          discovery::have_same_host(replay_.spdp().location_of(prefix), location);
        claim.is_silent = !remote->confirmed || remote->heard <= appeared;
    }
    // One that was out of reach at the start repeats its writers only periodically.
    const bool is_late = peer.writers.empty() && peer.yielded_since == MonoTime::min() &&
                         peer.confirmed_at > after(started_, Timing::peer_rediscovery);
    const Duration announces = is_late ? Timing::periodic_repair : Timing::peer_announcement;
    // Of a topic that is new here, its writer may be on the way.
    claim.settled_at = std::max(after(peer.confirmed_at, announces), after(group.opened, window()));
    claim.yielded_since = peer.yielded_since;
    claim.yields_to = peer.yields_seen;
    return claim;
}

Precedence PeerServices::judge(const ServedGroup& group,
                               const discovery::EndpointData& reader,
                               MonoTime appeared,
                               const GuidPrefix& left_to,
                               const std::function<bool(const GuidPrefix&)>& is_unreachable,
                               MonoTime now) const {
    // No daemon on another host has these samples, or may send any to this reader.
    const discovery::Location location = replay_.spdp().location_of(reader.guid.prefix);
    const bool is_local_matter = !group.is_replicated() || location.is_confined;
    PrecedenceQuestion question;
    question.own = own_rank();
    question.appeared = appeared;
    question.left_to = left_to;
    question.is_taken = taken_.contains(reader.guid.prefix);
    question.window = window();
    question.acquainted_at = acquainted_at();
    // A missing daemon may be back, and have served the reader. One that an earlier run lost may
    // be gone for good, so it does not delay this host's readers.
    if (is_any_missing(!location.is_local) && !is_local_matter)
        question.acquainted_at =
            std::max(question.acquainted_at, after(appeared, Timing::peer_rediscovery));
    if (const auto contested = contested_.find(reader.guid.prefix);
        contested != contested_.end() && !is_local_matter)
        question.acquainted_at = std::max(question.acquainted_at, contested->second);
    std::vector<PeerClaim> claims;
    claims.reserve(peers_.size());
    for (const auto& [prefix, peer] : peers_) {
        if (is_local_matter && !peer.is_local) continue;
        // An unrelated daemon may be about to claim a topic that is new here.
        if (peer.alive && is_unrelated(peer) && !is_local_matter &&
            group.origin != ServedGroup::Origin::store && !own_.keeps.contains(reader.topic))
            question.acquainted_at =
                std::max(question.acquainted_at, after(group.opened, Timing::peer_announcement));
        const Lead lead = lead_of(peer, reader.topic, location);
        if (lead == Lead::ours) continue;
        PeerClaim& claim = claims.emplace_back(claim_of(peer, group, reader, appeared));
        claim.is_unreachable = !peer.is_local && is_unreachable(prefix);
        if (lead == Lead::by_rank) continue;
        claim.rank.priority = UINT64_MAX;
        claim.takes = true;
        // What the keeper no longer has, it has deleted.
        claim.matches = claim.matches || defers_to(peer, reader.topic);
    }
    question.peers = claims;
    return judge_precedence(question, now);
}

bool PeerServices::answers_first(const Peer& peer,
                                 const discovery::EndpointData& reader,
                                 Lead lead) const {
    const bool goes_first = lead == Lead::theirs || (lead == Lead::by_rank && outranks_us(peer));
    return goes_first && matches(peer, reader) && peer.may_know(reader.guid.prefix);
}

PeerServices::Objection PeerServices::objection_to(const discovery::EndpointData& reader,
                                                   const Location& location) {
    const std::string& topic = reader.topic;
    const Deferrals::Keeper* const keeper = deferrals_.keeper_of(topic);
    const bool is_deferred = keeper != nullptr && (keeper->is_local || !location.is_confined);
    const bool has_samples = deferrals_.has_samples(topic);
    Objection objection{.is_lasting = is_deferred};
    bool is_keeper_there = false;
    for (const auto& [prefix, peer] : peers_) {
        if (!peer.alive || !is_unrelated(peer) || (location.is_confined && !peer.is_local))
            continue;
        is_keeper_there = is_keeper_there || defers_to(peer, topic);
        const Lead lead = lead_of(peer, topic, location);
        if (!has_samples && lead != Lead::ours) {
            if (peer.confirmed)
                objection.until =
                    std::max(objection.until, after(peer.confirmed_at, Timing::peer_announcement));
            // A set answers for itself, and knows whether it may.
            if (peer.rank().has_members && own_.membership.others.empty())
                objection.daemons.push_back(prefix);
        }
        if (!has_samples && peer.said.keeps.contains(topic)) objection.is_lasting = true;
        if (answers_first(peer, reader, lead)) objection.daemons.push_back(prefix);
    }
    if (is_deferred && !is_keeper_there) deferrals_.on_refused(topic);
    return objection;
}

}  // namespace durability::service
