// The way of a reader from waiting to done.
#include "discovery/peer_facts.hpp"
#include "model/map_topics.hpp"
#include "service/replay/delivery.hpp"
#include "service/rules/topic_kind.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// A writer sends a history of this size without waiting for acknowledgements.
constexpr std::uint64_t small_history = 64U << 10U;

// The reader has had a part of its history, and has not been told which numbers that is. Whatever
// is sent to a sibling reader would reach it again.
bool blocks_siblings(const LateReader* monitoring) {
    return monitoring->shares_position() && monitoring->was_served_before();
}

// A monitoring reader also takes what is sent to its siblings meanwhile, and would get a resend
// behind the newer values of live writers.
bool would_reach_sibling(const std::map<Guid, LateReader>& readers) {
    const bool has_resend = std::ranges::any_of(readers, [](const auto& entry) {
        return entry.second.state == LateReader::State::decided &&
               entry.second.claim.is_resend_only;
    });
    return std::ranges::any_of(readers, [&](const auto& entry) {
        const LateReader& reader = entry.second;
        return reader.state == LateReader::State::monitoring &&
               (blocks_siblings(&reader) || (has_resend && reader.shares_position()));
    });
}

std::string summary_of(const Decision& decision) {
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < verdict_count; ++i) {
        const std::uint64_t count = decision.counts.at(i);
        if (count != 0) parts.push_back(fmt::format("{} {}", count, name(static_cast<Verdict>(i))));
    }
    if (parts.empty()) return "nothing is stored for the reader";
    return fmt::format("{}", fmt::join(parts, "; "));
}

// A launch starts publishers beside the reader. The wait is bounded, so the reader cannot starve.
MonoTime newcomers_until(const DeliveryFacts& facts, const LateReader& reader, MonoTime now) {
    const MonoTime settled = std::max(reader.waiting_since, reader.link_settles);
    const MonoTime found =
        std::min(facts.last_newcomer(reader), after(settled, Timing::newcomer_writers));
    const MonoTime until = after(found, Timing::newcomer_writers);
    if (now < until || !facts.expects_writers(reader, now - Timing::unreachable)) return until;
    return std::min(after(now, Timing::probe_answer), after(settled, Timing::unreachable));
}

// Whether the reader must end with the newest value. Another daemon orders the samples itself.
bool wants_newest(const ServedGroup& group, const LateReader& reader) {
    return (newest_value_wins(group) || reader.rule.drops_older()) && !reader.is_daemon();
}

Event order_unverified(const LateReader& reader, std::string writer, std::string effect) {
    return make_event(EventKind::OrderUnverified,
                      {{"topic", reader.data.topic},
                       {"writer", std::move(writer)},
                       {"delay", "unknown"},
                       {"effect", std::move(effect)},
                       {"cure", "publish the current value again"}});
}

void count_resent(ServedGroup& group, LateReader& reader, std::uint64_t samples) {
    reader.resent += samples;
    group.resent += samples;
}

}  // namespace

MonoTime Delivery::step(Now now) {
    MonoTime due = MonoTime::max();
    for (auto& [guid, reader] : readers_) {
        reader.settling.step(scope(reader, now.mono));
        due = std::min(due, monitor(reader, now.mono));
        if (record_doubts(reader, now.mono)) progress_.save(key_);
        if (reader.state == State::done && reader.wants_history()) reopen(reader, now.mono);
    }
    if (ticket_ == 0) due = std::min(due, start_ready(now));
    if (ticket_ == 0 && !would_reach_sibling(readers_)) give_numbers();
    for (const auto& [guid, reader] : readers_)
        due = std::min(due, reader.settling.next_deadline(context_.timing()));
    return due;
}

// Ends the open part of the reader's history once its live writers have delivered or ended.
// Returns when to look again.
MonoTime Delivery::monitor(LateReader& reader, MonoTime now) {
    if (!reader.is_open() || (reader.state != State::monitoring && reader.state != State::sending))
        return MonoTime::max();
    Decision& decision = reader.decision;
    // The next round need not wait for a window, unless only the tail can make up for a writer's
    // end: beside other readers of the process, or for a router's samples.
    const Doubts& doubts = reader.settling.doubts();
    const auto is_relayed = [](const auto& share) { return !share.second.relayed.empty(); };
    const bool gives_way = (readers_.size() == 1 || !reader.shares_position()) &&
                           std::ranges::none_of(reader.claim.living, is_relayed) &&
                           !(doubts.lacks.empty() && doubts.order.sent.empty());
    std::erase_if(decision.promised, [&](const auto& entry) {
        const Pair* const sender = reader.settling.sender_of(entry.first);
        if (sender == nullptr) {
            std::ranges::copy(entry.second, std::back_inserter(reader.orphaned));
            reader.claim.sources[entry.first].is_live = false;
        }
        return sender == nullptr || sender->has_served() || gives_way;
    });
    const bool decides_again = reader.state == State::monitoring && !reader.orphaned.empty();
    if (!decision.promised.empty() && !decides_again) return MonoTime::max();
    // Deferred operations must follow their values, which may come with a periodic HEARTBEAT.
    const MonoTime earliest =
        after(reader.waiting_since, Timing::periodic_repair + Timing::unreachable);
    if (!decision.deferred.empty() && reader.orphaned.empty() && now < earliest) return earliest;

    for (const ArrivalRange& range : reader.orphaned) {
        count_resent(group_, reader, range.last - range.first + 1);
        reader.resend_reason = resend_after_short_life;
    }
    decision.promised.clear();
    std::vector<ArrivalRange> send = reader.tail();
    decision.deferred.clear();
    reader.orphaned.clear();
    if (reader.state == State::sending) {
        progress_.of(key_, reader.data.guid).send(send);
        actions_.emplace_back(action::Close{reader.data.guid, std::move(send)});
    } else if (decides_again) {
        reader.waiting_since = now;
        enter(reader, State::waiting, resend_after_short_life);
    } else {
        decision.owed = decision.spans = std::move(send);
        enter(reader, State::decided, "live writers have sent their history");
    }
    return MonoTime::max();
}

void Delivery::reopen(LateReader& reader, MonoTime now) {
    const Guid& guid = reader.data.guid;
    const bool is_released = std::ranges::any_of(reader.withheld, [&](const auto& entry) {
        return !facts_.standing(group_, entry.first, reader).is_withheld;
    });
    Doubts& doubts = reader.settling.doubts();
    // Another daemon serves the reader, or none can.
    if (!reader.reason.empty() && !is_released &&
        (doubts.lacks.empty() || doubts.reason == resend_after_drop))
        doubts = {};
    const auto is_sending = [&](const ServedGroup* group) {
        return group->state == ServedGroup::State::open &&
               facts_.replay_writer(*group).first_unacknowledged(guid);
    };
    // The order can be checked only when the reader has acknowledged the samples of all groups.
    const bool checks_order =
        !doubts.order.empty() && std::ranges::none_of(facts_.rivals(group_, reader), is_sending);
    if (!is_released && doubts.lacks.empty() && !checks_order) return;
    progress_.of(key_, guid).come(0);
    const std::string_view reason = doubts.lacks.empty() ? resend_after_reordering : doubts.reason;
    enter(reader, State::waiting, is_released ? "withheld samples are served now" : reason);
    begin_waiting(reader, now);
    reader.claim.is_resend_only = !is_released;
    if (checks_order) reader.claim.doubts.order = reader.settling.begin_round(now);
}

// True: the reader is another daemon's for good. While that daemon may still fail, the reader
// waits.
bool Delivery::is_left_to_other(LateReader& reader, MonoTime now) {
    const Covered* known = progress_.find(key_, reader.data.guid);
    // Each daemon may have samples that another one lacks.
    if (reader.is_daemon() || (known != nullptr && known->is_begun)) return false;
    const Precedence precedence = facts_.precedence(group_, reader, now);
    if (precedence.owner != unknown_prefix) reader.left_to = precedence.owner;
    for (const GuidPrefix& daemon : precedence.probes)
        actions_.emplace_back(action::Monitor{daemon, now});
    if (precedence.standing == Precedence::Standing::ours) {
        if (precedence.is_unknown_to_owner)
            actions_.emplace_back(action::TakeParticipant{reader.data.guid.prefix});
        if (std::exchange(reader.left_until, MonoTime::min()) == MonoTime::min()) return false;
        reader.reason.clear();
        reader.waiting_since = now;
        return false;
    }
    reader.left_until = precedence.until;
    if (precedence.owner != unknown_prefix)
        reader.reason = "served by " + facts_.describe_daemon(precedence.owner);
    if (precedence.standing == Precedence::Standing::waiting) return false;
    if (!is_present(reader)) return true;
    progress_.of(key_, reader.data.guid).miss_only({});
    progress_.save(key_);
    reader.left_until = MonoTime::min();
    reader.settling.doubts() = {};
    serve_nothing(reader, std::exchange(reader.reason, {}));
    return true;
}

Circumstances Delivery::circumstances(const LateReader& reader, MonoTime now) const {
    // What no live writer sends may be outdated by a sample that the daemon has not seen yet.
    const auto is_ours = [&](const Guid& source) {
        const SourceStanding standing = facts_.standing(group_, source, reader);
        return !standing.is_withheld && !(standing.is_live && may_keep_history(group_, source));
    };
    const bool is_state = wants_newest(group_, reader);
    const bool may_be_outdated = is_state && std::ranges::any_of(group_.authors, is_ours);
    Circumstances result;
    // The keys of another group's samples show which of this group's they outdate.
    result.type_is_asked_for =
        std::ranges::any_of(facts_.rivals(group_, reader), [this](const ServedGroup* group) {
            return group->types.is_awaited() && (group == &group_ || group->meta.key.keyed);
        });
    // A hidden replay writer sends nothing, so the reader need not know it.
    result.knows_us = group_.is_hidden || (reader.knows_us && !reader.types_may_differ);
    result.types_may_differ = reader.types_may_differ;
    // A client of a discovery server acknowledges no announcement. A reliable reader speaks once it
    // has matched, but not again after a restart of the daemon.
    if (!reader.location.scope.servers.empty())
        result.announcement_until = after(reader.appeared, Timing::server_relay);
    result.history_ends = is_present(reader);
    result.other_service_until = reader.left_until;
    const Reordering& order = reader.claim.doubts.order;
    result.answers_until =
        reader.settling.answers_until(scope(reader, now), may_be_outdated || !order.empty());
    MonoTime& writers_until = result.returning_until = facts_.returning_until(group_);
    // No repeat can correct what overwrites the value of a writer that keeps no history.
    const bool is_latched = group_.meta.key.durability == DurabilityKind::transient_local;
    const Duration search = is_latched ? Timing::endpoint_discovery : Timing::unreachable;
    if (reader.precedes_daemon && reader.rule.kind != OrderingRule::Kind::log)
        writers_until = std::max(writers_until, after(reader.present_since, search));
    // A writer that is only behind the reader's link must not be taken for ended.
    if (!reader.settling.autodisposing().empty())
        writers_until = std::max(writers_until, reader.link_settles);
    const bool is_resend = reader.claim.is_resend_only;
    const bool has_lacks = !reader.settling.doubts().lacks.empty();
    if (is_resend && !has_lacks &&
        order.is_ruled_out(context_.groups.samples_taken(reader.data.topic)))
        return result;
    if (may_be_outdated || (is_state && is_resend)) {
        writers_until = std::max({writers_until,
                                  order.sent.empty() ? reader.link_settles : MonoTime::min(),
                                  newcomers_until(facts_, reader, now)});
    }
    if (is_resend && !(has_lacks && group_.policy.is_cover())) return result;
    result.publisher_until = facts_.hold_until(group_, reader);
    // Many nodes use only the first map that they get.
    if (may_be_outdated && is_map(group_.meta.key) && keeps_one_value(group_) &&
        reader.settling.has_empty_writer(scope(reader, now)))
        result.first_map_until = after(reader.waiting_since, Timing::first_map);
    result.launch_until = launch_until(reader);
    result.company_until = reader.siblings_until;
    return result;
}

// max(): the launches are still to be probed.
MonoTime Delivery::launch_until(const LateReader& reader) const {
    const bool is_asked = reader.launch_asked != MonoTime::min();
    if (facts_.awaited_launches(group_, reader, is_asked ? reader.launch_asked : MonoTime::max())
            .empty())
        return MonoTime::min();
    return is_asked ? after(reader.launch_asked, Timing::unreachable) : MonoTime::max();
}

// Launches are probed after all other waits, so that their answer is fresh when samples are sent.
Waiting Delivery::wait_and_probe(LateReader& reader, const Circumstances& known, MonoTime now) {
    const Waiting waiting = must_wait(known, now);
    if (waiting.reason == Wait::launch && waiting.until == MonoTime::max()) {
        for (const Guid& source : facts_.awaited_launches(group_, reader, MonoTime::max()))
            actions_.emplace_back(action::ProbeLaunch{source.prefix});
        reader.launch_asked = now;
        return {Wait::launch, launch_until(reader)};
    }
    if (waiting.reason != Wait::launch && waiting.reason != Wait::nothing)
        reader.launch_asked = MonoTime::min();
    return waiting;
}

Wait Delivery::waits_for(const LateReader& reader, MonoTime now) const {
    if (reader.state == State::waiting) return must_wait(circumstances(reader, now), now).reason;
    if (reader.state == State::monitoring) return Wait::promised;
    return reader.state < State::sending ? Wait::store : Wait::nothing;
}

// Starts a search for the readers that need not wait. Returns when to look again.
MonoTime Delivery::start_ready(Now now) {
    std::vector<LateReader*> ready;
    bool any_waits = std::ranges::any_of(readers_in(State::monitoring), blocks_siblings);
    MonoTime due = MonoTime::max();
    MonoTime sibling_timeout = MonoTime::max();
    for (LateReader* reader : readers_in(State::waiting)) {
        const bool is_left = is_left_to_other(*reader, now.mono);
        const Circumstances known = circumstances(*reader, now.mono);
        if (known.publisher_until == MonoTime::max() && !reader->is_daemon())
            actions_.emplace_back(action::StartHold{reader->data.guid});
        if (is_left) continue;
        if (reader->host_poll == LateReader::HostPoll::possible &&
            now.mono < reader->link_settles && reader->link_settles <= known.returning_until) {
            reader->host_poll = LateReader::HostPoll::started;
            actions_.emplace_back(action::PollHost{reader->data.guid});
        }
        if (const Waiting waiting = wait_and_probe(*reader, known, now.mono);
            waiting.reason != Wait::nothing) {
            any_waits = true;
            due = std::min(due, waiting.until);
            continue;
        }
        ready.push_back(reader);
        const MonoTime since = std::max(reader->waiting_since, ready_at(known));
        sibling_timeout =
            std::min(sibling_timeout, after(since, context_.timing().sibling_readers));
    }
    if (ready.empty()) return due;
    if (any_waits && ready.front()->shares_position() && now.mono < sibling_timeout)
        return std::min(due, sibling_timeout);
    search_.emplace(group_);
    for (LateReader* reader : ready)
        start_deciding(*reader, now.mono);
    continue_search(now);
    // A round without a search may have ended already.
    return search_ ? due : now.mono;
}

void Delivery::start_deciding(LateReader& reader, MonoTime now) {
    Covered& progress = progress_.of(key_, reader.data.guid);
    progress.begin();
    Claim& claim = reader.claim;
    claim.rule = reader.rule = ordering_rule(group_, reader);
    claim.policy = group_.policy;
    claim.missing = progress.missing;
    if (!reader.was_served_before()) claim.backlog = progress_.backlog();
    claim.acknowledged = progress.acknowledged;
    claim.samples_taken = context_.groups.samples_taken(group_.meta.key.topic);
    if (!claim.is_resend_only) claim.released.merge(std::exchange(reader.withheld, {}));
    search_->add(reader, scope(reader, now));
    if (!claim.doubts.lacks.empty()) reader.resend_reason = claim.doubts.reason;
    const Decision earlier = std::exchange(reader.decision, {});
    if (claim.is_resend_only) reader.decision.counts = earlier.counts;
    enter(reader, State::deciding, fmt::format("{} live writers", claim.living.size()));
}

void Delivery::continue_search(Now now) {
    if (auto page = search_->next_page(readers_in(State::deciding))) {
        page->ticket = ticket_ = context_.next_ticket();
        page->now = now.wall;
        actions_.emplace_back(*page);
        return;
    }
    search_.reset();
    ticket_ = 0;
    for (LateReader* reader : readers_in(State::deciding))
        end_deciding(*reader, now);
}

void Delivery::end_deciding(LateReader& reader, Now now) {
    Decision& decision = reader.decision;
    reader.has_decided = true;
    reader.withheld.merge(decision.withheld);
    const bool is_large = decision.promised_octets > small_history;
    for (const auto& [source, ranges] : decision.promised)
        reader.settling.rely_on(scope(reader, now.mono), source, ranges.front().first, is_large);
    if (decision.unverified && reader.rule.kind != OrderingRule::Kind::log) {
        const Event event =
            order_unverified(reader,
                             to_string(*decision.unverified),
                             "a reader may have had a newer value during an outage");
        context_.report(event, reader.data.topic, now);
    } else if (decision.has_history && wants_newest(group_, reader) &&
               facts_.expects_writers(reader, reader.waiting_since - Timing::unreachable)) {
        const Event event = order_unverified(
            reader,
            "unknown",
            "a new node that has not announced its writers may have a newer value");
        // This event has its own rate limit, so that it suppresses no event that names a writer.
        context_.report(event, reader.data.topic + " unknown", now);
    }
    reader.claim.held.clear();
    const std::vector<ArrivalRange>& missing = reader.claim.missing;
    count_resent(group_, reader, decision.resent);
    if (!decision.repeats.empty()) reader.resend_reason = resend_after_reordering;
    if (!reader.rule.drops_older() && !missing.empty())
        decision.unordered_after = std::min(decision.unordered_after, missing.back().last);
    State next =
        decision.owed.empty() && reader.claim.is_resend_only ? State::done : State::decided;
    // A HEARTBEAT would end the reader's history, so none is sent while it may be empty.
    if (decision.owed.empty() && reader.is_open()) next = State::monitoring;
    enter(reader, next, summary_of(decision));
}

// The records go first, because the next run of the daemon must know what was sent.
void Delivery::give_numbers() {
    action::Prepare prepare;
    for (LateReader* reader : readers_in(State::decided)) {
        rtps::ReplayShare& share = prepare.shares.emplace_back();
        share.reader = reader->data.guid;
        share.owed = reader->decision.owed;
        share.open = reader->tail();
        share.ends_sets = reader->data.qos.presentation.coherent_access &&
                          !discovery::peer_facts(reader->data.vendor).ignores_coherent_sets;
        std::vector<ArrivalRange> missing = share.owed;
        missing.insert(missing.end(), share.open.begin(), share.open.end());
        reader->has_replay = reader->has_replay || !missing.empty();
        if (!missing.empty() && reader->needs_repeats())
            progress_.of(key_, share.reader)
                .note_doubts({}, reader->decision.unordered_after, false);
        progress_.of(key_, share.reader).miss_only(std::move(missing));
        progress_.of(key_, share.reader).send(reader->decision.spans);
        enter(*reader, State::recording, "no other reader of the process is expected");
    }
    if (prepare.shares.empty()) return;
    prepare.ticket = ticket_ = context_.next_ticket();
    actions_.emplace_back(std::move(prepare));
}

}  // namespace durability::service
