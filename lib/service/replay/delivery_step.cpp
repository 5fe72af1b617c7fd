// The way of a reader from waiting to done.
#include "discovery/peer_facts.hpp"
#include "service/replay/circumstances.hpp"
#include "service/replay/delivery.hpp"
#include "service/replay/input_builder.hpp"
#include "service/replay/shared_position.hpp"
#include "service/replay/veto.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

// A writer sends a history of this size without waiting for acknowledgements.
constexpr std::uint64_t small_history = 64U << 10U;

std::string summary_of(const Decision& decision) {
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < verdict_count; ++i) {
        const std::uint64_t count = decision.counts.at(i);
        if (count != 0) parts.push_back(fmt::format("{} {}", count, name(static_cast<Verdict>(i))));
    }
    if (parts.empty()) return "nothing is stored for the reader";
    return fmt::format("{}", fmt::join(parts, "; "));
}

// The next round need not wait for a window, unless only the tail can make up for a writer's end:
// beside other readers of the process, or for a router's samples. More urgent than the siblings'
// duplicates is a value that may have been overwritten, or that the reader buffers until its GAP.
// That GAP waits for the siblings' acknowledgements, so that the buffer has no hole.
bool needs_tail(const LateReader& reader,
                const Siblings& readers,
                const rtps::ReplayWriter& writer) {
    const auto is_relayed = [](const auto& share) { return !share.second.relayed.empty(); };
    const auto is_in_flight = [&](const auto& one) {
        return writer.first_unacknowledged(one.first).has_value();
    };
    const bool is_urgent =
        reader.request.has_crossed ||
        (reader.join.doubts().order.has_overheard && std::ranges::none_of(readers, is_in_flight));
    return (readers.size() > 1 && reader.shares_position() && !is_urgent) ||
           std::ranges::any_of(reader.round.input().shares, is_relayed);
}

// A sibling that waits for a publisher's first map would buffer the resend, and deliver it behind
// that map. Only the correction of an older value is too urgent to wait.
bool waits_for_first_rounds(const LateReader* reader) {
    return reader->shares_position() && reader->request.is_resend_only &&
           reader->join.round_doubts().order.sent.empty();
}

}  // namespace

MonoTime Delivery::step(Now now, bool is_postponed) {
    MonoTime due = MonoTime::max();
    for (auto& [guid, reader] : readers_) {
        reader.join.step(scope(reader, now.mono));
        due = std::min(due, monitor(reader, now.mono));
        if (record_join(reader, now.mono)) progress_.save(key_);
        if (reader.asked) due = std::min(due, reader.asked->review(now.mono));
        if (reader.state == State::done && reader.wants_history()) reopen(reader, now.mono);
    }
    if (ticket_ == 0) due = std::min(due, start_ready(now));
    if (ticket_ == 0 && !is_postponed && !would_reach_sibling(readers_)) give_numbers();
    for (const auto& [guid, reader] : readers_)
        due = std::min(due, reader.join.next_deadline(context_.timing()));
    return due;
}

// Ends the open part of the reader's history once its live writers have delivered or ended.
// Returns when to look again.
MonoTime Delivery::monitor(LateReader& reader, MonoTime now) {
    if (!reader.is_open() || (reader.state != State::monitoring && reader.state != State::sending))
        return MonoTime::max();
    Decision& decision = reader.decision;
    const bool is_requested = reader.has_request(RequestProgress::Phase::open);
    if (is_requested && reader.state == State::monitoring) {
        reader.orphaned = {};
        enter(reader, State::waiting, resend_on_request);
        return MonoTime::max();
    }
    const Doubts& doubts = reader.join.doubts();
    const bool gives_way = !needs_tail(reader, readers_, facts_.replay_writer(group_)) &&
                           (is_requested || !doubts.lacks.empty() || !doubts.order.sent.empty());
    std::erase_if(decision.promised, [&](const auto& entry) {
        const auto& [source, arrivals] = entry;
        const Pair* const sender = reader.join.sender_of(source);
        // A writer that has restarted its numbers holds other samples under them.
        const bool has_restarted = facts_.writer_state(group_, source, reader).restarted_after >
                                   reader.round.input().writer(source).restarted_after;
        if (sender == nullptr) {
            reader.orphaned.add(arrivals);
            reader.round.on_writer_silent(source);
        }
        if (has_restarted || (sender == nullptr && reader.state == State::monitoring))
            reader.join.add_lack(source, arrivals.first() - 1, resend_after_short_life);
        return sender == nullptr || has_restarted || sender->has_served() || gives_way;
    });
    // A repeat is more urgent than the deferred operations.
    if (gives_way && !doubts.order.sent.empty())
        reader.deferred.add(std::exchange(decision.deferred, {}));
    const bool decides_again = reader.state == State::monitoring && !reader.orphaned.empty();
    if (!decision.promised.empty() && !decides_again) return MonoTime::max();
    // Deferred operations must follow their values, which may come with a periodic HEARTBEAT.
    const MonoTime earliest =
        after(reader.waiting_since, Timing::periodic_repair + Timing::unreachable);
    if (!decision.deferred.empty() && reader.orphaned.empty() && now < earliest) return earliest;

    count_resent(reader, reader.orphaned.count());
    if (!reader.orphaned.empty()) reader.resend_reason = resend_after_short_life;
    decision.promised.clear();
    ArrivalSet send = reader.tail();
    decision.deferred = reader.orphaned = {};
    if (reader.state == State::sending) {
        progress_.of(key_, reader.data.guid).send(send);
        actions_.emplace_back(action::Close{reader.data.guid, std::move(send)});
    } else if (decides_again) {
        decide_again(reader, resend_after_short_life, now);
    } else {
        decision.owed = decision.spans = std::move(send);
        enter(reader, State::decided, "live writers have sent their history");
    }
    return MonoTime::max();
}

void Delivery::reopen(LateReader& reader, MonoTime now) {
    const Guid& guid = reader.data.guid;
    const bool is_released = std::ranges::any_of(reader.withheld, [&](const auto& entry) {
        return !facts_.writer_state(group_, entry.first, reader).is_withheld;
    });
    const Doubts& doubts = reader.join.doubts();
    // Another daemon serves the reader, or none can.
    if (!reader.reason.empty() && !is_released &&
        (doubts.lacks.empty() || doubts.reason == resend_after_drop))
        reader.join.on_not_served();
    const auto is_sending = [&](const ServedGroup* group) {
        if (group->state != ServedGroup::State::open) return false;
        const rtps::ReplayWriter& writer = facts_.replay_writer(*group);
        return may_hold_overheard(reader, writer) ||
               std::ranges::any_of(readers_, [&](const auto& one) {
                   return (one.first == guid || reader.shares_position()) &&
                          writer.first_unacknowledged(one.first);
               });
    };
    // The order can be checked only when all that may reach the reader is acknowledged, in any
    // group.
    const bool checks_order =
        !doubts.order.empty() &&
        std::ranges::none_of(facts_.competing_groups(group_, reader), is_sending);
    const bool is_requested = reader.has_request(RequestProgress::Phase::open);
    const bool has_deferred = !reader.deferred.empty() && doubts.empty();
    if (!is_released && !is_requested && doubts.lacks.empty() && !checks_order && !has_deferred)
        return;
    if (has_windows(group_, reader) && is_sibling_in_round(reader, readers_)) return;
    progress_.of(key_, guid).come(0);
    std::string_view reason = doubts.lacks.empty() ? resend_after_reordering : doubts.reason;
    if (is_requested) reason = resend_on_request;
    enter(reader, State::waiting, is_released ? "withheld samples are served now" : reason);
    begin_waiting(reader, now);
    // A writer that does not answer may be behind a failed link, together with the reader.
    if (!reader.location.is_on_this_machine())
        actions_.emplace_back(action::Monitor{guid.prefix, now});
    reader.request.is_resend_only = !is_released;
    if (checks_order) reader.join.begin_order_check(now);
    if (record_join(reader, now)) progress_.save(key_);
}

// True: the reader is another daemon's for good. While that daemon may still fail, the reader
// waits.
bool Delivery::is_left_to_other(LateReader& reader, MonoTime now) {
    const Progress* known = progress_.find(key_, reader.data.guid);
    // Each daemon may have samples that another one lacks.
    if (reader.is_daemon() || reader.asked || (known != nullptr && known->is_begun)) return false;
    // Nor can another daemon correct the order of what this one has sent with another group.
    const bool has_sent =
        !reader.join.round_doubts().order.sent.empty() || !reader.join.doubts().order.sent.empty();
    const Precedence precedence = has_sent ? Precedence{.standing = Precedence::Standing::ours}
                                           : facts_.precedence(group_, reader, now);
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
    reader.join.on_not_served();
    serve_nothing(reader, std::exchange(reader.reason, {}));
    return true;
}

Circumstances Delivery::circumstances(const LateReader& reader, MonoTime now) const {
    Circumstances result =
        circumstances_of(scope(reader, now), context_.groups.samples_taken(reader.data.topic));
    result.history_ends = is_present(reader);
    // Other daemons must not wait for each other, and they have nothing of a confined group.
    if (!reader.is_daemon() && group_.policy.is_shared_with_daemons &&
        !group_.meta.key.stays_on_host &&
        context_.peer_sync->is_fetching(
            reader.data.topic, std::min(now, after(reader.waiting_since, Timing::peer_silence))))
        result.catch_up_until = after(now, Timing::probe_answer);
    return result;
}

// New writers, the link and launches are awaited last, so that this evidence is fresh when samples
// are sent.
Waiting Delivery::wait_and_probe(LateReader& reader, const Circumstances& known, MonoTime now) {
    const Waiting waiting = must_wait(known, now);
    const bool is_probing = waiting.reason == Wait::link || waiting.reason == Wait::launch ||
                            waiting.reason == Wait::nothing;
    if (!is_probing) reader.launch_asked = reader.link_asked = MonoTime::min();
    reader.last_waits_since = is_probing || waiting.reason == Wait::new_writers
                                  ? std::min(reader.last_waits_since, now)
                                  : MonoTime::max();
    const GuidPrefix& participant = reader.data.guid.prefix;
    if (waiting.reason == Wait::company && facts_.expects_siblings(reader))
        actions_.emplace_back(action::AwaitReaders{participant});
    if (waiting.reason == Wait::link) {
        if (waiting.until == MonoTime::max()) {
            actions_.emplace_back(action::Monitor{participant, now});
            reader.link_asked = now;
        }
        actions_.emplace_back(action::AwaitAnswer{participant, reader.link_asked});
        return {Wait::link, probe_until(scope(reader, now))};
    }
    if (waiting.reason == Wait::launch && waiting.until == MonoTime::max()) {
        for (const Guid& source : facts_.awaited_launches(group_, reader, MonoTime::max()))
            actions_.emplace_back(action::ProbeLaunch{source.prefix});
        reader.launch_asked = now;
        return {Wait::launch, launch_until(scope(reader, now))};
    }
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
    bool any_waits = std::ranges::any_of(readers_, blocks_siblings, &Siblings::value_type::second);
    bool awaits_map = false;
    MonoTime due = MonoTime::max();
    MonoTime sibling_timeout = MonoTime::max();
    for (LateReader* reader : readers_in(State::waiting)) {
        const bool is_left = is_left_to_other(*reader, now.mono);
        const Circumstances known = circumstances(*reader, now.mono);
        if (known.publisher_until == MonoTime::max() && !reader->is_daemon())
            actions_.emplace_back(action::StartHold{reader->data.guid});
        if (is_left) continue;
        if (known.needs_writer && !group_.is_shown_to(key_.process))
            actions_.emplace_back(action::ShowWriter{});
        // Crash cover could poll for each remote reader, and so does only if it has a value to
        // send.
        const bool needs_poll =
            !group_.policy.is_cover() || reader->link_settles <= known.returning_until;
        if (reader->host_poll == LateReader::HostPoll::possible &&
            now.mono < reader->link_settles && needs_poll) {
            reader->host_poll = LateReader::HostPoll::started;
            actions_.emplace_back(action::PollHost{reader->data.guid});
        }
        if (const Waiting waiting = wait_and_probe(*reader, known, now.mono);
            waiting.reason != Wait::nothing) {
            // A publisher that has given a sibling no map in time is not awaited again.
            (waiting.reason == Wait::first_map ? awaits_map : any_waits) = true;
            due = std::min(due, waiting.until);
            continue;
        }
        ready.push_back(reader);
        const MonoTime since = std::max(reader->waiting_since, ready_at(known));
        sibling_timeout =
            std::min(sibling_timeout, after(since, context_.timing().sibling_readers));
    }
    if (awaits_map) std::erase_if(ready, waits_for_first_rounds);
    if (ready.empty()) return due;
    if (any_waits && ready.front()->shares_position() && now.mono < sibling_timeout)
        return std::min(due, sibling_timeout);
    search_.emplace(group_);
    for (LateReader* reader : ready)
        start_deciding(*reader, now);
    continue_search(now);
    // A round without a search may have ended already.
    return search_ ? due : now.mono;
}

// A sibling in its first round may take seconds, so the reader does not wait for that one. A hidden
// replay writer has not begun with the sibling.
bool Delivery::must_follow(const LateReader& reader, const LateReader& sibling) const {
    const rtps::ReplayWriter& writer = facts_.replay_writer(group_);
    const auto status = writer.status(sibling.data.guid);
    return can_follow(reader, sibling, readers_, writer) &&
           (sibling.state == State::done || sibling.request.is_resend_only) && status &&
           status->begun;
}

// The round must not overwrite what a sibling may have, and the store lacks. So it waits until that
// sibling is out of its reach, or else is judged with the sibling's gaps.
void Delivery::note_sibling_gaps(LateReader& reader, Now now) const {
    LateReader::Request& request = reader.request;
    request.gaps_at_siblings.clear();
    request.follows.clear();
    const rtps::ReplayWriter& writer = facts_.replay_writer(group_);
    for (const auto& [guid, sibling] : readers_) {
        if (must_follow(reader, sibling)) {
            request.follows.push_back(guid);
            continue;
        }
        if (!is_reached(sibling, reader, writer) || sibling.rule.kind == OrderingRule::Kind::log)
            continue;
        request.reaches_older_sibling =
            request.reaches_older_sibling || is_older_sibling(sibling, reader);
        std::ranges::copy(gaps_of(scope(sibling, now.mono), now.wall),
                          std::back_inserter(request.gaps_at_siblings));
    }
}

void Delivery::start_deciding(LateReader& reader, Now now) {
    Progress& progress = progress_.of(key_, reader.data.guid);
    progress.begin();
    if (reader.asked && reader.asked->phase == RequestProgress::Phase::open) {
        reader.asked->begin_round();
        reader.resend_reason = resend_on_request;
        progress.is_vetoed = progress.is_vetoed && group_.policy.is_cover();
        if (std::exchange(reader.asked->request.has_restarted, false)) progress.acknowledged = {};
    }
    reader.rule = ordering_for(group_, reader);
    if (!reader.request.is_resend_only)
        reader.request.released.merge(std::exchange(reader.withheld, {}));
    reader.request.spares_sibling =
        reader.request.is_resend_only && has_stricter_sibling(reader, readers_);
    note_sibling_gaps(reader, now);
    const std::uint64_t samples_taken = context_.groups.samples_taken(group_.meta.key.topic);
    const ReaderScope around = scope(reader, now.mono);
    reader.join.begin_search(around, samples_taken);
    reader.round =
        reader.round.followed_by(build_round_input(around, progress, samples_taken, now.wall));
    search_->add(around);

    const RoundInput& input = reader.round.input();
    for (const auto& [source, writer] : input.writers)
        reader.may_get_dispose = reader.may_get_dispose || writer.may_dispose();
    if (!input.reader.doubts.lacks.empty()) reader.resend_reason = input.reader.doubts.reason;
    const Decision earlier = std::exchange(reader.decision, {});
    if (input.is_resend_only) reader.decision.counts = earlier.counts;
    enter(reader, State::deciding, fmt::format("{} live writers", input.shares.size()));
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

void Delivery::report_risks(const LateReader& reader, Now now) {
    const Decision& decision = reader.decision;
    // Crash cover withholds a possible command for the same doubt.
    const bool is_exposed = decision.has_history ||
                            (group_.policy.is_cover() && decision.count(Verdict::unrecorded) > 0);
    if (decision.has_veto) {
        report_unverified(reader,
                          "stored values were not sent, because a reader may have a newer one that "
                          "the daemon has missed",
                          now);
    } else if (is_exposed && wants_newest(group_, reader) &&
               facts_.may_have_unnamed_writer(reader)) {
        report_unverified(
            reader, "a new node that has not announced its writers may have a newer value", now);
    }
}

void Delivery::end_deciding(LateReader& reader, Now now) {
    Decision& decision = reader.decision;
    reader.has_decided = true;
    if (reader.asked && reader.asked->phase == RequestProgress::Phase::in_round) {
        reader.asked->is_unable = is_unable(reader);
        const bool is_settled = std::ranges::all_of(
            reader.round.input().shares, [](const auto& one) { return one.second.is_sent; });
        reader.asked->note_contested(
            reader.round.contested(),
            is_settled ? MonoTime::max() : after(now.mono, Timing::endpoint_discovery));
    }
    reader.withheld.merge(decision.withheld);
    reader.foreign.merge(decision.foreign);
    for (const LateSamples late = std::exchange(decision.late, {});
         const auto& [id, arrival, successor] : late.all())
        context_.history_order.add_late(id, arrival, successor);
    if (decision.has_veto && !std::exchange(progress_.of(key_, reader.data.guid).is_vetoed, true))
        progress_.save(key_);
    const bool is_large = decision.promised_octets > small_history;
    for (const auto& [source, arrivals] : decision.promised)
        reader.join.rely_on(scope(reader, now.mono), source, arrivals.first(), is_large);
    report_risks(reader, now);
    reader.round.end_search();
    count_resent(reader, decision.resent);
    if (decision.resent > 0 && reader.resend_reason.empty())
        reader.resend_reason = resend_beside_writer;
    if (!decision.repeats.empty()) reader.resend_reason = resend_after_reordering;
    // The tail is not compared with other writers' values, nor a history with other groups.
    const RoundInput& input = reader.round.input();
    if (!input.rule.drops_older() &&
        (input.has_other_groups || (reader.is_open() && input.writers.size() > 1)))
        decision.crossed_after = 0;
    State next =
        decision.owed.empty() && reader.request.is_resend_only ? State::done : State::decided;
    // A HEARTBEAT would end the reader's history, so none is sent while it may be empty.
    if (decision.owed.empty() && reader.is_open()) next = State::monitoring;
    if (const ArrivalSet judged = std::exchange(reader.deferred, {});
        next == State::done && !judged.empty()) {
        Progress& progress = progress_.of(key_, reader.data.guid);
        progress.miss_only(progress.missing.without(judged));
    }
    // The next run must know that the missing samples were left to live writers.
    if (next == State::monitoring && has_windows(group_, reader)) progress_.save(key_);
    enter(reader, next, summary_of(decision));
}

// Crash cover prefers a lost resend to a duplicate at the sibling.
void Delivery::share_with_siblings(const LateReader& reader) {
    if (!has_windows(group_, reader)) return;
    for (auto& [guid, sibling] : readers_) {
        if (!must_join(sibling, reader, readers_)) continue;
        Decision& decision = sibling.decision;
        if (sibling.state == State::done) {
            progress_.of(key_, guid).begin();
            sibling.request.is_resend_only = true;
            sibling.round = reader.round;
            decision.spans = decision.repeats = decision.last = {};
            enter(sibling, State::decided, resend_to_sibling);
        }
        const ArrivalSet added = reader.decision.owed.without(decision.owed);
        if (added.empty()) continue;
        decision.owed.add(added);
        decision.spans.add(added);
        decision.last.add(reader.decision.last);
        decision.crossed_after = std::min(decision.crossed_after, reader.decision.crossed_after);
        sibling.may_get_dispose = sibling.may_get_dispose || reader.may_get_dispose;
        sibling.resend_reason = resend_to_sibling;
        count_resent(sibling, added.count());
    }
}

// The records go first, because the next run of the daemon must know what was sent.
void Delivery::give_numbers() {
    for (const LateReader* reader : readers_in(State::decided))
        share_with_siblings(*reader);
    for (LateReader* reader : readers_in(State::decided)) {
        if (reader->needs_repeats() && has_windows(group_, *reader) &&
            resends_beside_history(*reader, readers_))
            reader->join.on_values_overheard();
    }
    action::Prepare prepare;
    for (LateReader* reader : readers_in(State::decided)) {
        rtps::ReplayShare& share = prepare.shares.emplace_back();
        share.reader = reader->data.guid;
        ArrivalSet missing = reader->unsent();
        share.owed = reader->decision.owed.ranges();
        share.follows = reader->request.follows;
        prepare.last.add(reader->decision.last);
        share.reserved = reserved_for_siblings(*reader).ranges();
        const ArrivalSet tail = reader->tail();
        share.open = tail.ranges();
        progress_.note_open_tail(key_, tail);
        // A reader that is matched anew would drop a repeat whose number it has had before.
        share.needs_new_numbers = reader->was_served_before() && !reader->decision.repeats.empty();
        share.largest_payload = reader->decision.largest_payload;
        share.ends_sets = reader->data.qos.presentation.coherent_access &&
                          !discovery::peer_facts(reader->data.vendor).ignores_coherent_sets;
        missing.add(reader->decision.owed);
        reader->has_replay = reader->has_replay || !missing.empty();
        Progress& progress = progress_.of(key_, share.reader);
        if (!missing.empty() && reader->needs_repeats())
            progress.join.crossed_after =
                std::min(progress.join.crossed_after, reader->decision.crossed_after);
        progress.miss_only(std::move(missing));
        progress.send(reader->decision.spans);
        enter(*reader, State::recording, "no other reader of the process is expected");
    }
    if (prepare.shares.empty()) return;
    prepare.ticket = ticket_ = context_.next_ticket();
    actions_.emplace_back(std::move(prepare));
}

}  // namespace durability::service
