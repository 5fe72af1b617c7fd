// The way of a reader from waiting to done.
#include "discovery/peer_facts.hpp"
#include "service/replay/delivery.hpp"
#include "service/replay/reader_record.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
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

void count_resent(ServedGroup& group, LateReader& reader, std::uint64_t samples) {
    reader.resent += samples;
    group.resent += samples;
}

}  // namespace

MonoTime Delivery::step(Now now) {
    const Timing timing = context_.timing();
    MonoTime due = MonoTime::max();
    for (auto& [guid, reader] : readers_) {
        step_writers(reader, now.mono);
        due = std::min(due, monitor(reader, now.mono));
        if (reader.state == State::done && reader.wants_history()) reopen(reader, now.mono);
        if (record_pending(reader, key_, group_, progress_)) progress_.save(key_);
    }
    if (ticket_ == 0) due = std::min(due, start_ready(now));
    if (ticket_ == 0 && !would_reach_sibling(readers_)) give_numbers();
    for (const auto& [guid, reader] : readers_)
        due =
            std::min({due, reader.handover.next_deadline(timing), reader.overlap.next_deadline()});
    return due;
}

void Delivery::step_writers(LateReader& reader, MonoTime now) {
    const Handover::Evidence evidence = evidence_for(facts_, reader);
    const bool is_small =
        reader.state > State::deciding && reader.decision.promised_octets <= small_history;
    for (const Guid& writer : reader.handover.step(evidence, is_small, context_.timing(), now))
        actions_.emplace_back(ProbeWriter{writer});
    for (const Guid& writer : reader.overlap.step(evidence, now))
        actions_.emplace_back(ProbeWriter{writer});
    if (!reader.has_decided && reader.state != State::done) return;
    std::set<Guid> contenders = reader.handover.take_contenders();
    std::erase_if(contenders,
                  [this](const Guid& source) { return !group_.authors.contains(source); });
    if (contenders.empty() || !has_several_sources(reader)) return;
    reader.is_checked = false;
    actions_.emplace_back(action::CheckOrder{reader.data.guid, std::move(contenders)});
}

// Ends the open part of the reader's history once its live writers have delivered or ended.
// Returns when to look again.
MonoTime Delivery::monitor(LateReader& reader, MonoTime now) {
    using Range = Handover::LiveRange::State;
    if (!reader.is_open() || (reader.state != State::monitoring && reader.state != State::sending))
        return MonoTime::max();
    Decision& decision = reader.decision;
    std::erase_if(decision.promised, [&](const auto& entry) {
        const Range state = reader.handover.state_of(entry.first);
        if (state == Range::orphaned) {
            std::ranges::copy(entry.second, std::back_inserter(reader.orphaned));
            reader.claim.sources[entry.first].is_live = false;
        }
        return state >= Range::delivered;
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
        actions_.emplace_back(action::Close{reader.data.guid, std::move(send)});
    } else if (decides_again) {
        reader.waiting_since = now;
        enter(reader, State::waiting, resend_after_short_life);
    } else {
        decision.owed = std::move(send);
        enter(reader, State::decided, "live writers have sent their history");
    }
    return MonoTime::max();
}

void Delivery::reopen(LateReader& reader, MonoTime now) {
    const Guid& guid = reader.data.guid;
    const auto away_since = std::exchange(reader.away_since, std::nullopt);
    const ArrivalRange missed{progress_.arrival_at(away_since.value_or(now)) + 1,
                              progress_.arrival_at(now)};
    const bool was_away = missed.first <= missed.last;
    const bool is_released = std::ranges::any_of(reader.withheld, [&](const auto& entry) {
        return !facts_.standing(group_, entry.first, reader).is_withheld;
    });
    const bool is_unconfirmed = !reader.unconfirmed.empty();
    const bool is_resend_only =
        !was_away && !is_released && !is_unconfirmed && reader.handover.resends().empty();
    if (is_resend_only && !reader.reason.empty()) std::ignore = reader.overlap.take_dropped();
    if (is_resend_only && !reader.overlap.has_dropped() && reader.risks.empty()) return;
    progress_.on_present(key_, guid, 0);
    progress_.add_missing(key_, guid, missed);
    std::string_view reason = reader.handover.resends().reason;
    if (is_resend_only) reason = reader.risks.empty() ? resend_after_drop : resend_after_reordering;
    if (is_unconfirmed) reason = reader.resend_reason = resend_after_restart;
    if (is_released) reason = "withheld samples are served now";
    if (was_away)
        reason =
            reader.is_daemon() ? "the other daemon has restarted" : "the reader was found late";
    enter(reader, State::waiting, reason);
    begin_waiting(
        reader, !is_resend_only && (was_away || is_unconfirmed || newest_value_wins(group_)), now);
    reader.claim.is_resend_only = is_resend_only;
    reader.claim.doubted = std::exchange(reader.unconfirmed, {});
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
    if (known == nullptr || !known->is_there()) return true;
    progress_.set_missing(key_, reader.data.guid, {});
    progress_.save(key_);
    reader.left_until = MonoTime::min();
    reader.handover.take_resends();
    reader.risks.clear();
    serve_nothing(reader, std::exchange(reader.reason, {}));
    return true;
}

Circumstances Delivery::circumstances(const LateReader& reader) const {
    const Covered* known = progress_.find(key_, reader.data.guid);
    // An ended writer's sample may be outdated by one that the daemon has not seen yet.
    // Another daemon orders the samples itself.
    const bool may_be_outdated = newest_value_wins(group_) && !reader.is_daemon() &&
                                 std::ranges::any_of(group_.authors, [&](const Guid& source) {
                                     const SourceStanding standing =
                                         facts_.standing(group_, source, reader);
                                     return !standing.is_live && !standing.is_withheld;
                                 });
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
    result.history_ends = known != nullptr && known->is_there();
    result.other_service_until = reader.left_until;
    // A launch starts publishers beside the reader. A stream of them must not starve it.
    const auto newcomers_until = [&] {
        const MonoTime latest =
            after(std::max(reader.waiting_since, reader.link_settles), Timing::newcomer_writers);
        return after(std::min(facts_.last_newcomer(reader), latest), Timing::newcomer_writers);
    };
    if (reader.claim.is_resend_only && reader.handover.resends().empty()) {
        if (newest_value_wins(group_) && !reader.risks.empty())
            result.returning_until = newcomers_until();
        return result;
    }
    result.publisher_until = facts_.hold_until(group_, reader);
    result.launch_until = launch_until(reader);
    result.company_until = reader.siblings_until;
    result.returning_until = facts_.returning_until(group_);
    if (may_be_outdated)
        result.returning_until =
            std::max({result.returning_until, reader.link_settles, newcomers_until()});
    for (const auto& [writer, range] : reader.handover.ranges()) {
        if (range.state == Handover::LiveRange::State::asked ||
            (may_be_outdated && is_ahead(range, facts_.evidence(writer, reader, range.since))))
            result.answers_until =
                std::max(result.answers_until, after(range.since, context_.timing().writer_answer));
    }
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
    if (reader.state == State::waiting) return must_wait(circumstances(reader), now).reason;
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
        const Circumstances known = circumstances(*reader);
        if (known.publisher_until == MonoTime::max() && !reader->is_daemon())
            actions_.emplace_back(action::StartHold{reader->data.guid});
        if (is_left) continue;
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
        start_deciding(*reader);
    continue_search(now);
    return due;
}

void Delivery::start_deciding(LateReader& reader) {
    reader.handover.settle_answers(evidence_for(facts_, reader));
    progress_.on_begun(key_, reader.data.guid);
    Claim& claim = reader.claim;
    claim.rule = reader.rule = ordering_rule(group_, reader);
    claim.policy = group_.policy;
    claim.missing = progress_.find(key_, reader.data.guid)->missing;
    claim.samples_seen = context_.groups.samples_taken(group_.meta.key.topic);
    claim.heard_after = reader.entry == LateReader::Entry::returned
                            ? 0
                            : progress_.arrival_at(reader.present_since);
    claim.is_resend_only = claim.is_resend_only && reader.handover.resends().empty();
    if (!claim.is_resend_only) claim.released.merge(std::exchange(reader.withheld, {}));
    // The first round after a restart reuses sequence numbers, under which no duplicate arrives.
    if (reader.has_decided || claim.is_resend_only || reader.entry != LateReader::Entry::stayed)
        std::ranges::move(std::exchange(reader.risks, {}), std::back_inserter(claim.risks));
    Arrival first_dropped = reader.first_live;
    for (const auto& [source, dropped] : reader.overlap.take_dropped()) {
        claim.dropped.try_emplace(source, dropped).first->second.after = dropped.after;
        reader.resend_reason = resend_after_drop;
    }
    for (const auto& [source, dropped] : claim.dropped)
        first_dropped =
            std::min(first_dropped, progress_.arrival_at(dropped.since - Timing::unreachable));
    const Handover::Resends resends = reader.handover.take_resends();
    if (!resends.empty()) reader.resend_reason = resends.reason;
    for (const auto& [source, since] : resends.since)
        claim.doubted.try_emplace(source, std::max(progress_.arrival_at(since), reader.matched_at));
    search_->add(reader, facts_, first_dropped);
    const Decision earlier = std::exchange(reader.decision, {});
    if (claim.is_resend_only) reader.decision.counts = earlier.counts;
    std::string reason;
    for (const auto& [source, share] : claim.living) {
        reason += fmt::format("{}writer {} sends from {} on",
                              reason.empty() ? "" : "; ",
                              to_string(source),
                              share.history.first.value);
    }
    enter(reader, State::deciding, reason.empty() ? "no live writer sends history" : reason);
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
        end_deciding(*reader);
}

void Delivery::end_deciding(LateReader& reader) {
    Decision& decision = reader.decision;
    reader.has_decided = true;
    reader.withheld.merge(decision.withheld);
    reader.first_live = std::min(reader.first_live, decision.first_live);
    reader.claim.risks.clear();
    reader.claim.held.clear();
    count_resent(group_, reader, decision.resent);
    if (!decision.follow_ups.empty()) reader.resend_reason = resend_after_reordering;
    if (!reader.rule.drops_older() && !reader.claim.is_resend_only)
        decision.unordered_after = std::min(decision.unordered_after, reader.matched_at);
    State next = State::decided;
    // A HEARTBEAT would end the reader's history, so none is sent while it may be empty.
    if (decision.owed.empty() && reader.is_open()) next = State::monitoring;
    if (decision.owed.empty() && reader.claim.is_resend_only && !reader.is_open())
        next = State::done;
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
        if (!missing.empty() && reader->needs_follow_up())
            progress_.on_unordered(key_, share.reader, reader->decision.unordered_after);
        progress_.set_missing(key_, share.reader, std::move(missing));
        enter(*reader, State::recording, "no other reader of the process is expected");
    }
    if (prepare.shares.empty()) return;
    prepare.ticket = ticket_ = context_.next_ticket();
    actions_.emplace_back(std::move(prepare));
}

}  // namespace durability::service
