#include "service/peers/peer_services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// Participants that come together are announced to other daemons together. Those have heard of them
// long before Timing::peer_announcement is over.
constexpr Duration acquaintances_delay = std::chrono::milliseconds{200};

// How often the topics that this daemon claims are compared with those of unrelated ones.
constexpr Duration review_interval = std::chrono::milliseconds{500};

}  // namespace

std::optional<ServiceAnnouncement> service_of(const participant::Participant& participant,
                                              const GuidPrefix& remote) {
    const discovery::RemoteParticipant* known = participant.spdp().find(remote);
    if (known == nullptr || known->data.properties.empty()) return std::nullopt;
    return service_announcement(known->data);
}

bool is_service(const participant::Participant& participant,
                const GuidPrefix& remote,
                ServiceRole role) {
    const auto said = service_of(participant, remote);
    return said && said->role == role;
}

ServiceRank PeerServices::own_rank() const {
    return {context_.config.replay.priority,
            replay_.spdp().own().guid.prefix,
            !own_.membership.others.empty()};
}

void PeerServices::follow_config() {
    const ServiceAnnouncement before = own_;
    own_.priority = context_.config.replay.priority;
    own_.membership = membership_of(context_.config, own_.host);
    if (own_ == before) return;
    announcement_due_ = true;
    review_due_ = MonoTime::min();
}

bool PeerServices::outranks_us(const Peer& peer) const {
    return outranks(peer.rank(), own_rank());
}

bool PeerServices::is_any_missing(bool counts_earlier_runs) const {
    return std::ranges::any_of(peers_, [&](const auto& entry) {
        const Peer& peer = entry.second;
        return !peer.alive && peer.missed && (counts_earlier_runs || !peer.is_of_earlier_run);
    });
}

discovery::Properties PeerServices::properties() const {
    ServiceAnnouncement own = own_;
    bool is_alone = !is_any_missing(true);
    for (const auto& [prefix, peer] : peers_) {
        is_alone = is_alone && !peer.alive;
        if (peer.alive && peer.yielded_since) own.yields_to.push_back(prefix);
    }
    if (is_alone) return to_properties(own);
    own.knows.emplace();
    for (const auto& [prefix, remote] : replay_.spdp().participants()) {
        if (!remote.knows_us || own.knows->add(prefix)) continue;
        own.knows.reset();
        break;
    }
    for (const GuidPrefix& prefix : taken_)
        own.takes.add(prefix);
    return to_properties(own);
}

void PeerServices::restore(const store::Record& record) {
    deferrals_.restore(record);
    const auto told = standpoint_of_key(record.key);
    if (record.kind != store::RecordKind::identity || !told) return;
    (told->first == Standpoint::takes ? taken_ : restored_).insert(told->second);
}

void PeerServices::start(Now now) {
    has_changed_ = true;
    started_ = review_due_ = now.mono;
    for (const auto& [prefix, remote] : replay_.spdp().participants())
        on_participant(remote.data, now);
    // A daemon that is not remembered as a participant was lost without a goodbye.
    for (const GuidPrefix& prefix : restored_) {
        const auto peer = peers_.find(prefix);
        if (peer == peers_.end() && peers_.size() < max_peer_services) {
            Peer& lost = peers_[prefix];
            lost.prefix = prefix;
            lost.alive = false;
            lost.missed = lost.is_of_earlier_run = true;
        } else if (peer == peers_.end() || !peer->second.yielded_since) {
            forget(Standpoint::yields_to, prefix);
        }
    }
    restored_.clear();
    std::erase_if(taken_, [this](const GuidPrefix& prefix) {
        const bool is_gone = replay_.spdp().find(prefix) == nullptr;
        if (is_gone) forget(Standpoint::takes, prefix);
        return is_gone;
    });
    replay_.set_properties(properties(), now.mono);
    announcement_due_ = false;
}

// Every daemon takes notice of the same ones: those that go first.
bool PeerServices::make_room(const ServiceRank& newcomer) {
    if (peers_.size() < max_peer_services) return true;
    for (const auto& [prefix, peer] : peers_) {
        if (!peer.alive && peer.missed) forget(Standpoint::yields_to, prefix);
    }
    if (std::erase_if(peers_, [](const auto& entry) { return !entry.second.alive; }) != 0)
        return true;
    const auto last = std::ranges::max_element(peers_, [](const auto& one, const auto& other) {
        return outranks(one.second.rank(), other.second.rank());
    });
    if (!outranks(newcomer, last->second.rank())) return false;
    stop_yielding(last->second);
    peers_.erase(last);
    return true;
}

void PeerServices::on_acquaintance(Now now) {
    if (peers_.empty()) return;
    acquaintances_due_ = std::min(acquaintances_due_, after(now.mono, acquaintances_delay));
}

// A daemon that knew the participant first takes it over on reading an announcement of ours that
// does not list it. That can be the very announcement that the participant has just answered.
void PeerServices::on_participant_reached(const GuidPrefix& prefix, Now now) {
    on_acquaintance(now);
    const bool is_contested = std::ranges::any_of(peers_, [&](const auto& entry) {
        const Peer& peer = entry.second;
        if (!peer.alive || !peer.confirmed) return false;
        return now.mono > after(peer.heard, Timing::peer_silence) ||
               (peer.said.knows && peer.said.knows->contains(prefix));
    });
    if (is_contested) contested_.try_emplace(prefix, after(now.mono, Timing::peer_rediscovery));
}

void PeerServices::on_participant(const discovery::ParticipantData& data, Now now) {
    const GuidPrefix prefix = data.guid.prefix;
    const auto said = service_announcement(data);
    if (!said || said->role != ServiceRole::replay) return;
    auto known = peers_.find(prefix);
    // One that comes back is met anew.
    if (known == peers_.end() || !known->second.alive) {
        const auto lost = peers_.extract(prefix);
        if (!make_room({said->priority, prefix, !said->membership.others.empty()})) return;
        known = peers_.try_emplace(prefix).first;
        on_acquaintance(now);
        known->second.prefix = prefix;
        known->second.said = *said;
        known->second.missed = lost && lost.mapped().missed;
        known->second.since = known->second.turn_since = now.mono;
        // Those of one that had no room before.
        const auto& writers = replay_.sedp().writers();
        for (auto writer = writers.lower_bound({prefix, {}});
             writer != writers.end() && writer->first.prefix == prefix;
             ++writer) {
            on_writer_found(writer->second);
        }
        if (restored_.contains(prefix) && outranks_us(known->second))
            yield(known->second, MonoTime::min());
    }
    note(known->second, *said, now);
}

void PeerServices::note(Peer& peer, const ServiceAnnouncement& said, Now now) {
    has_changed_ = true;
    const bool was_confirmed = peer.confirmed;
    const bool is_acquainted = now.mono >= acquainted_at();
    listen(peer, now);
    if (!was_confirmed || said.run != peer.said.run) peer.yields_seen.clear();
    if (said.run != peer.said.run) {
        peer.since = peer.turn_since = now.mono;
        peer.outranks_since.reset();
    }
    // What one says that was met lately, or has started anew, it has said from the start.
    const bool is_new = !was_confirmed ||
                        now.mono < after(peer.since, std::max(window(), Timing::peer_rediscovery));
    const MonoTime seen = is_new ? MonoTime::min() : now.mono;
    std::erase_if(peer.yields_seen, [&](const auto& entry) {
        return std::ranges::find(said.yields_to, entry.first) == said.yields_to.end();
    });
    for (const GuidPrefix& to : said.yields_to)
        peer.yields_seen.try_emplace(to, seen);
    const bool first_heard = !was_confirmed && peer.confirmed;
    const bool is_news = first_heard || peer.said.priority != said.priority;
    if (first_heard || said.keeps != peer.said.keeps || said.membership != peer.said.membership)
        review_due_ = MonoTime::min();
    peer.said = said;
    peer.is_local = replay_.spdp().location_of(peer.prefix).is_local;
    // Nothing is decided yet: what was there before us goes first, from the start.
    if (first_heard && !is_acquainted && !peer.yielded_since && outranks_us(peer))
        yield(peer, MonoTime::min());
    if (first_heard && peer.missed && !peer.yielded_since && outranks_us(peer))
        yield_again(peer, now);
    if (is_news && peer.confirmed) report(EventKind::PeerServiceFound, peer, now);
}

void PeerServices::listen(Peer& peer, Now now) {
    const discovery::RemoteParticipant* remote = replay_.spdp().find(peer.prefix);
    if (remote == nullptr) return;
    if (std::exchange(peer.heard, remote->announced) != remote->announced) has_changed_ = true;
    if (peer.heard_before_take && remote->heard > *peer.heard_before_take) {
        peer.heard_before_take.reset();
        replay_.announce_again(now.mono);
    }
    if (!peer.confirmed && remote->confirmed) {
        peer.confirmed = true;
        peer.confirmed_at = now.mono;
    }
}

void PeerServices::on_participant_lost(const GuidPrefix& prefix,
                                       discovery::LossReason reason,
                                       Now now) {
    if (taken_.erase(prefix) != 0) forget(Standpoint::takes, prefix);
    contested_.erase(prefix);
    on_acquaintance(now);
    const auto known = peers_.find(prefix);
    if (known == peers_.end() || !known->second.alive) return;
    Peer& peer = known->second;
    has_changed_ = true;
    peer.alive = false;
    peer.missed = reason == discovery::LossReason::lease_expired;
    // Up to its good-bye it was there.
    if (reason != discovery::LossReason::lease_expired) peer.heard = now.mono;
    stop_yielding(peer);
    // It goes on serving behind a partition, which may outlast this run.
    if (peer.missed && outranks_us(peer)) remember(Standpoint::yields_to, prefix);
    // Readers that it was to serve are the next one's from now on.
    for (auto& [other, next] : peers_) {
        if (next.alive) next.turn_since = now.mono;
    }
    report(EventKind::PeerServiceLost, peer, now);
}

void PeerServices::on_writer_found(const discovery::EndpointData& writer) {
    const auto known = peers_.find(writer.guid.prefix);
    if (known == peers_.end()) return;
    has_changed_ = true;
    known->second.writers[writer.topic].insert(writer.guid);
}

void PeerServices::on_writer_lost(const Guid& writer) {
    const auto known = peers_.find(writer.prefix);
    if (known == peers_.end()) return;
    has_changed_ = true;
    for (auto& [topic, writers] : known->second.writers)
        writers.erase(writer);
    std::erase_if(known->second.writers, [](const auto& entry) { return entry.second.empty(); });
}

// --- yielding ---

void PeerServices::yield(Peer& peer, MonoTime since) {
    peer.yielded_since = since;
    announcement_due_ = true;
    remember(Standpoint::yields_to, peer.prefix);
    if (since == MonoTime::min() || !peer.said.knows) return;
    // Their readers have been ours so far, and the better daemon could not tell when it meets them.
    for (const auto& [participant, remote] : replay_.spdp().participants()) {
        if (remote.knows_us && !peer.said.knows->contains(participant)) take(participant);
    }
}

// We had lost each other, and each has served whom it knew. The better one meets those only now:
// whom we knew before stays ours.
void PeerServices::yield_again(Peer& peer, Now now) {
    for (const auto& [participant, remote] : replay_.spdp().participants()) {
        if (remote.knows_us && after(remote.found, Timing::peer_rediscovery) < now.mono)
            take(participant);
    }
    yield(peer, MonoTime::min());
}

void PeerServices::stop_yielding(Peer& peer) {
    peer.outranks_since.reset();
    if (!peer.yielded_since) return;
    peer.yielded_since.reset();
    announcement_due_ = true;
    forget(Standpoint::yields_to, peer.prefix);
}

// Twice the window: the better one needs the first to find the readers that were there before it,
// and takes those of the second for its own.
MonoTime PeerServices::yield_at(const Peer& peer) const {
    if (!peer.alive || peer.yielded_since || !peer.outranks_since) return MonoTime::max();
    if (!outranks_us(peer)) return MonoTime::max();
    // Nobody yields to one that is silent.
    if (peer.heard < after(*peer.outranks_since, window())) return MonoTime::max();
    return after(after(*peer.outranks_since, window()), window());
}

bool PeerServices::review_claims(Now now) {
    // A visitor must hear of a new topic before it has recorded anything.
    const bool has_new_groups =
        std::exchange(reviewed_groups_, context_.groups.size()) < context_.groups.size();
    if (has_new_groups && review_due_ != MonoTime::max())
        review_due_ = std::min(review_due_, after(reviewed_, Timing::peer_discovery));
    if (now.mono < review_due_ || started_ == MonoTime::max()) return false;
    reviewed_ = now.mono;
    bool has_unrelated = false;
    for (auto& [prefix, peer] : peers_) {
        if (!peer.alive) continue;
        const ServiceAnnouncement& said = peer.said;
        if (!is_unrelated(peer)) {
            deferrals_.end_all(said.membership.name);
            continue;
        }
        has_unrelated = true;
        if (!peer.confirmed) continue;
        deferrals_.on_claims({said.membership.name, peer.is_local},
                             std::exchange(peer.claims_seen, said.keeps),
                             said.keeps,
                             now.mono);
        // A daemon that has just started may still be opening its groups.
        if (peer.heard >= after(std::max(peer.since, peer.confirmed_at), Timing::peer_silence))
            deferrals_.end_unkept(said.membership.name, said.keeps);
    }
    const auto before = std::pair(own_.keeps, own_.defers);
    if (has_unrelated || !deferrals_.empty()) deferrals_.review(own_, now.mono);
    if (!has_unrelated) own_.keeps = own_.defers = {};
    announcement_due_ = announcement_due_ || before != std::pair(own_.keeps, own_.defers);
    review_due_ =
        has_unrelated || !deferrals_.empty() ? after(now.mono, review_interval) : MonoTime::max();
    return has_unrelated;
}

bool PeerServices::tick(Now now) {
    if (review_claims(now)) has_changed_ = true;
    for (auto& [prefix, peer] : peers_) {
        if (!peer.alive) continue;
        listen(peer, now);
        if (!outranks_us(peer)) {
            stop_yielding(peer);
            continue;
        }
        if (!peer.outranks_since && peer.confirmed) peer.outranks_since = now.mono;
        if (now.mono >= yield_at(peer)) yield(peer, now.mono);
    }
    const bool is_due = announcement_due_ || now.mono >= acquaintances_due_;
    const bool has_changed = std::exchange(has_changed_, false) || announcement_due_;
    if (!is_due || started_ == MonoTime::max()) return has_changed;
    announcement_due_ = false;
    acquaintances_due_ = MonoTime::max();
    replay_.set_properties(properties(), now.mono);
    return has_changed;
}

MonoTime PeerServices::next_deadline() const {
    MonoTime due = std::min(acquaintances_due_, review_due_);
    for (const auto& [prefix, peer] : peers_)
        due = std::min(due, yield_at(peer));
    return due;
}

void PeerServices::take(const GuidPrefix& participant) {
    if (!taken_.insert(participant).second) return;
    announcement_due_ = true;
    remember(Standpoint::takes, participant);
    for (auto& [prefix, peer] : peers_) {
        if (const discovery::RemoteParticipant* remote = replay_.spdp().find(prefix))
            peer.heard_before_take = remote->heard;
    }
}

std::string PeerServices::owner_of(const std::string& topic) const {
    for (const auto& [prefix, peer] : peers_) {
        const bool is_yielded_to =
            peer.yielded_since && peer.writers.contains(topic) && !peer.said.defers.contains(topic);
        if (peer.alive && (is_yielded_to || defers_to(peer, topic))) return describe(prefix);
    }
    return {};
}

std::string PeerServices::describe(const GuidPrefix& replay) const {
    const auto known = peers_.find(replay);
    if (known == peers_.end()) return "another daemon";
    const ServiceAnnouncement& said = known->second.said;
    return fmt::format("the daemon on host {} (priority {})",
                       said.host.empty() ? "unknown" : said.host,
                       said.priority);
}

void PeerServices::remember(Standpoint standpoint, const GuidPrefix& participant) {
    context_.save(store::RecordKind::identity, standpoint_key(standpoint, participant), {1});
}

void PeerServices::forget(Standpoint standpoint, const GuidPrefix& participant) {
    context_.erase(store::RecordKind::identity, standpoint_key(standpoint, participant));
}

void PeerServices::report(EventKind kind, const Peer& peer, Now now) {
    context_.report(context_.domain_event(kind,
                                          {{"host", peer.said.host},
                                           {"priority", std::to_string(peer.said.priority)},
                                           {"participant", to_string(peer.prefix)},
                                           {"precedence", outranks_us(peer) ? "theirs" : "ours"}}),
                    to_string(peer.prefix),
                    now);
}

}  // namespace durability::service
