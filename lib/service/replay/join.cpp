#include "service/replay/join.hpp"

#include "base/invariant.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/veto.hpp"
#include "service/replay/writer_history.hpp"

#include <algorithm>

namespace durability::service {

// --- what begins a join

void Join::start(const ReaderScope& scope, const GuidPrefix& process) {
    const LateReader& reader = scope.reader;
    end_round();  // of another group, from which this object may be a copy
    if (const Progress* const known =
            scope.progress.find({scope.group.replay.guid.entity, process}, reader.data.guid))
        resume_lacks(scope, *known);
    // An ended writer's samples that wait for an ownership ruling get their arrival numbers later.
    if (scope.group.undecided_until != MonoTime::min() && !reader.was_served_before() &&
        scope.has_windows()) {
        for (const Guid& source : scope.group.authors) {
            if (!scope.group.has_writer_of(source))
                add_lack(source, scope.progress.arrival_at(scope.now), resend_after_short_life);
        }
    }
    for (const ServedGroup* group : scope.competing_groups())
        on_group_opened(scope, *group, process);
}

void Join::resume_lacks(const ReaderScope& scope, const Progress& known) {
    is_interrupted_ = !known.join.lacks.empty();
    for (const Guid& source : scope.group.authors) {
        if (const Arrival after = known.join.lacks_after(source); after != store::max_arrival)
            add_lack(source, after, resend_after_restart);
        // The writer has come and gone in this run, before the daemon has found the reader again.
        const WriterState state = scope.facts.writer_state(scope.group, source, scope.reader);
        if (known.is_there() && scope.has_windows() && !state.is_live &&
            state.last_heard > scope.group.opened)
            add_lack(
                source, scope.progress.arrival_at(scope.group.opened), resend_after_short_life);
    }
}

void Join::on_group_opened(const ReaderScope& scope,
                           const ServedGroup& group,
                           const GuidPrefix& process) {
    const LateReader& reader = scope.reader;
    const Progress* const known =
        scope.progress.find({group.replay.guid.entity, process}, reader.data.guid);
    if (known != nullptr && (reader.was_served_before() || reader.was_cut_off)) {
        autodisposing_.insert(known->autodisposing.begin(), known->autodisposing.end());
        doubts_.order.unknown_after =
            std::min(doubts_.order.unknown_after, known->join.crossed_after);
    }
    for (const auto& [guid, writer] : group.writers) {
        // A window that is open already has followed the depth of another group.
        const bool is_open = pairs_.contains(guid) && pairs_.at(guid).is_active();
        on_matched(scope, writer);
        if (is_open && pairs_.contains(guid) && scope.has_windows() &&
            !pairs_.at(guid).window().may_drop && keeps_too_little(writer, reader.rule))
            open_discovery_window(scope, writer);
    }
}

void Join::add_lacks(const ReaderScope& scope, Arrival after, std::string_view reason) {
    for (const Guid& source : scope.group.authors)
        add_lack(source, after, reason);
}

// Absences that follow each other closely count as one.
void Join::on_absence(const Absence& absence) {
    const bool continues = absence.since < after(absence_.until, Timing::rediscovery);
    absence_ = {continues ? std::min(absence_.since, absence.since) : absence.since,
                absence.until,
                absence.is_by_age};
}

// Live writers repair the loss themselves, unless they end first or keep too little.
void Join::on_contact(const ReaderScope& scope, const Outage& outage) {
    on_absence({outage.since, scope.now});
    outage_until_ = outage.until;
    const Arrival reached = scope.progress.arrival_at(outage.since);
    const bool has_news = reached < scope.progress.arrival_at(scope.now);
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers)
            open_outage_window(scope, writer, outage);
    }
    for (const Guid& source : scope.group.authors) {
        const Pair* const sender = sender_of(source);
        if (has_news && (sender == nullptr || sender->has_ended()))
            add_lack(source, reached, resend_after_outage);
    }
}

void Join::open_outage_window(const ReaderScope& scope,
                              const SourceWriter& writer,
                              const Outage& outage) {
    const LateReader& reader = scope.reader;
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr || pair->has_ended()) return;
    if (!writer.location.is_on_this_machine()) ask(scope, writer);
    // Only a long silence can be that of the reader's process, and not of its link.
    if (!outage.is_long() && discovery::have_same_host(writer.location, reader.location)) return;
    const Arrival reached = scope.progress.arrival_at(outage.since);
    const bool keeps_little = scope.has_windows() && keeps_too_little(writer, reader.rule);
    // Random packet loss looks like a short outage, and must not cause duplicates.
    const bool may_drop = keeps_little && outage.silence >= Reachability::Silence::link_failure;
    if (keeps_little && !may_drop && reached < scope.progress.arrival_at(scope.now))
        assumption_ = "a live writer may have dropped samples during a short outage of the link";
    // Under crash cover, a writer that answers once after the outage is trusted to repair it.
    const Duration repair = scope.group.policy.is_cover() ? Duration{} : Timing::periodic_repair;
    pair->open({.since = scope.now,
                .if_responsive = repair,
                .timeout = repair,
                .after = reached,
                .may_drop = may_drop,
                .is_outage = true,
                .is_brief = !outage.is_long()});
    if (outage.is_long() && scope.facts.may_have_expired(reader, outage.since))
        open_rediscovery_window(scope, writer, outage.since - reader.lease, scope.now);
}

// Probes of both participants are the evidence that ends a window early, or extends it. Between
// hosts they go on, so that the daemon sees an outage.
void Join::gather_evidence(const ReaderScope& scope, const Guid& writer, MonoTime end) {
    const Window& window = pairs_.at(writer).window();
    const bool watches_loss = window.may_drop || window.is_between_hosts;
    const MonoTime until =
        std::max(end, after(window.since, watches_loss ? window.timeout : window.if_responsive));
    if (until <= scope.now || window.if_responsive == window.timeout) return;
    for (const GuidPrefix& participant : {writer.prefix, scope.reader.data.guid.prefix})
        probes_.emplace_back(action::Monitor{participant, until});
}

Pair* Join::pair_with(const ReaderScope& scope, const SourceWriter& writer) {
    const auto traits = scope.facts.traits(writer, scope.reader);
    if (traits) pairs_[writer.data.guid].traits = *traits;
    if (!traits) pairs_.erase(writer.data.guid);
    return traits ? &pairs_.at(writer.data.guid) : nullptr;
}

// A writer that has crashed before the reader's start has given it nothing to dispose. Its last
// packets may still arrive just afterwards, but no answer to the reader's first probe.
void Join::note_autodispose(const ReaderScope& scope, const Pair& pair, MonoTime heard) {
    const bool has_answered =
        pair.asked() != MonoTime::min() && pair.answer() == Pair::Answer::given;
    const Duration in_flight = has_answered ? Duration{} : Timing::probe_answer;
    if (pair.traits.autodisposes && heard >= after(scope.reader.created, in_flight))
        autodisposing_.emplace(pair.traits.source,
                               scope.progress.arrival_at(scope.reader.present_since));
}

void Join::on_matched(const ReaderScope& scope, const SourceWriter& writer) {
    const Guid& guid = writer.data.guid;
    if (pairs_.contains(guid) && pairs_.at(guid).has_ended()) pairs_.erase(guid);
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr) return;
    // The reader may have discovered the writer before the daemon did; see watch_crossings().
    if (!checked_.empty() || doubts_.order.follows_replay()) {
        unchecked_.insert(guid);
        ask(scope, writer);
    }
    if (scope.has_windows() && !pair->is_active() && !pair->has_served())
        open_discovery_window(scope, writer);
}

void Join::open_discovery_window(const ReaderScope& scope, const SourceWriter& writer) {
    Pair& pair = pairs_.at(writer.data.guid);
    Window window = scope.facts.window(writer, scope.reader);
    if (is_interrupted_ && window.since == MonoTime::min()) window.since = scope.now;
    if (after(window.since, window.timeout) <= scope.now) return;
    window.after = scope.progress.arrival_at(window.since);
    // A writer from before the daemon's restart may still have to send the reader its history.
    if (scope.reader.was_served_before() && writer.appeared == MonoTime::min())
        window.is_writer_new = false;
    // A restarted daemon may find a new writer, and store its samples, before it finds the reader.
    if (scope.reader.entry == LateReader::Entry::stayed && writer.appeared != MonoTime::min()) {
        window.after = scope.progress.arrival_at(writer.appeared);
        window.written = {};
    }
    // The writer may have written since the reader has appeared, if that reader seemed confined.
    if (window.since == scope.reader.appeared && window.since < scope.now) window.written = {};
    pair.open(window);
    gather_evidence(scope, writer.data.guid);
}

void Join::on_answer(const ReaderScope& scope, const Guid& writer, SequenceRange held) {
    const auto pair = pairs_.find(writer);
    if (pair == pairs_.end()) return;
    const Pair::Answer before = pair->second.answer();
    pair->second.on_answer(held, scope.now);
    // A delayed HEARTBEAT can pass for the answer. It omits later samples that have reached the
    // reader before the daemon's own.
    if (before != Pair::Answer::pending || round_doubts_.order.sent.empty() ||
        scope.reader.state != LateReader::State::waiting)
        return;
    pair->second.ask_again();
    probes_.emplace_back(action::ProbeWriter{writer});
}

// A live writer's map outranks the newer one of an ended or silent writer, so an answer from before
// that end or silence does not count.
void Join::ask_survivors(const ReaderScope& scope) {
    if (!scope.reader.rule.is_one_map || scope.reader.state != LateReader::State::waiting) return;
    for (auto& [writer, pair] : pairs_) {
        if (pair.has_ended() || pair.answer() != Pair::Answer::given || pair.held().empty())
            continue;
        pair.ask(scope.evidence(writer, pair), scope.now);
        probes_.emplace_back(action::ProbeWriter{writer});
    }
}

void Join::on_end(const ReaderScope& scope, const EndedWriter& ended) {
    if (const auto pair = pairs_.find(ended.writer); pair != pairs_.end()) {
        const bool is_news = !pair->second.has_ended();
        has_outlived_writer_ = true;
        note_autodispose(scope, pair->second, ended.last_heard);
        pair->second.on_end(ended, doubts_);
        if (is_news) ask_survivors(scope);
        if (ended.has_exited && scope.has_windows()) last_exit_ = scope.now;
    }
    if (ended.disposes_after) autodisposing_.erase(ended.source);  // the store has the disposes
    if (ended.group != &scope.group) return;
    // The last answered probe may have crossed the link before the writer's last sample.
    if (!scope.reader.location.is_on_this_machine() && scope.has_windows())
        probes_.emplace_back(action::Monitor{scope.reader.data.guid.prefix,
                                             after(ended.last_heard, Timing::round_trip)});
    // A reader disposes only the instances that it has from the deleted writer itself.
    if (ended.disposes_after && scope.group.meta.key.keyed &&
        (scope.reader.has_replay || scope.reader.state != LateReader::State::done))
        doubts_.add(ended.source,
                    {.after = scope.progress.arrival_at(scope.now - Timing::unreachable),
                     .held = {SequenceNumber{1}, *ended.disposes_after}},
                    resend_after_drop);
}

bool Join::on_writer_cut_off(const ReaderScope& scope,
                             const SourceWriter& writer,
                             const WriterSilence& silence) {
    const Pair* const pair = pair_with(scope, writer);
    return pair != nullptr && pair->window().since < silence.until &&
           open_rediscovery_window(scope, writer, silence.since, silence.until);
}

// The writer may have lost the reader between the two times, and dropped what it had held for it.
bool Join::open_rediscovery_window(const ReaderScope& scope,
                                   const SourceWriter& writer,
                                   MonoTime since,
                                   MonoTime until) {
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr || !scope.has_windows() ||
        discovery::have_same_host(writer.location, scope.reader.location))
        return false;
    pair->open(
        {.since = until,
         .if_responsive = Timing::rediscovery,
         .timeout = Timing::rediscovery,
         .after = scope.progress.arrival_at(since),
         .may_drop = !pair->traits.serves_history || keeps_too_little(writer, scope.reader.rule),
         .is_outage = true});
    return true;
}

void Join::on_sent(const LateReader& sender,
                   const store::ListedSample& value,
                   bool is_outdated,
                   Reception reception) {
    invariant(sender.state == LateReader::State::sending && value.instance != 0,
              "only a round's values of known instances can be reordered");
    const Round& round = sender.round;
    const RoundInput& input = round.input();
    Reordering& order = doubts_.order;
    if (round.value_of(value).is_dispose) disposers_.insert(value.id.writer);
    if (!std::exchange(order.is_urgent, true)) {
        if (order.sent.empty()) order.samples_taken = input.samples_taken;
        for (const auto& [writer, pair] : pairs_) {
            if (pair.is_delivering()) delivering_.insert(writer);
        }
    }
    // The round has ended with the newest values, unless these are deferred or in another group.
    const bool is_in_order = !is_outdated && sender.decision.deferred.empty() &&
                             (input.rule.drops_older() || !input.has_other_groups);
    // A history goes by arrival, so an older value of one writer may follow another's newest.
    if (!is_in_order || (!input.rule.drops_older() && input.writers.size() > 1))
        order.samples_taken.reset();
    order.summary = std::min(order.summary, is_in_order ? sender.decision.crossed_after : 0);
    // Another writer's value can be newer although it arrived earlier, as before an autodispose.
    // So can the same writer's, in a log whose gap another daemon has filled.
    const bool is_unordered =
        input.writers.size() > 1 || (!input.gaps.evicts && input.reader.has_other_input);
    order.first_sent = is_outdated || is_unordered ? 0 : std::min(order.first_sent, value.arrival);
    note_last_sent(round, value, reception);
}

void Join::note_last_sent(const Round& round,
                          const store::ListedSample& value,
                          Reception reception) {
    const RoundInput& input = round.input();
    Reordering& order = doubts_.order;
    const std::uint64_t series = input.rule.series_of(value.instance, value.id.writer);
    order.has_overheard = order.has_overheard || reception.is_buffered;
    if (const auto last = order.sent.find(series); last != order.sent.end()) {
        const bool is_older = round.newest().needs_repeat(
            input.rule, value.instance, round.value_of(last->second), round.value_of(value));
        if (is_older) order.samples_taken.reset();
        // Where it is unknown which of the two comes last, the older one counts.
        const bool is_uncertain =
            reception.is_uncertain ||
            (order.has_overheard &&
             input.writer(last->second.id.writer).group != input.writer(value.id.writer).group);
        if (is_older || !is_uncertain) last->second = value;
    } else if (order.sent.size() < Reordering::most_sent) {
        order.sent.emplace(series, value);
    } else {
        order.unknown_after = std::min(order.unknown_after, order.summary);
    }
}

// --- rounds

void Join::ask(const ReaderScope& scope, const SourceWriter& writer) {
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr) return;
    pair->ask(scope.evidence(writer.data.guid, *pair), scope.now);
    probes_.emplace_back(action::ProbeWriter{writer.data.guid});
}

void Join::begin_order_check(MonoTime now) {
    invariant(round_doubts_.empty(), "the last round has settled its doubts");
    const Reordering& order = round_doubts_.order = std::exchange(doubts_.order, {});
    if (order.follows_replay()) served_ = now;
    for (const auto& [series, value] : order.sent) {
        if (checked_.size() < Reordering::most_sent || checked_.contains(series))
            checked_.insert_or_assign(series, value);
    }
}

MonoTime Join::answers_until(const ReaderScope& scope, bool catches_up) const {
    const MonoTime start = scope.reader.waiting_since;
    const Duration limit = scope.timing.writer_answer;
    // A goodbye can overtake the writer's last sample, which the reader may have.
    MonoTime until = after(std::min(last_exit_, after(start, limit)), Timing::probe_answer);
    for (const auto& [writer, pair] : pairs_) {
        if (pair.answer() == Pair::Answer::none) continue;
        // A steady writer's next sample makes a repeat of its last one needless.
        if (scope.reader.request.is_resend_only)
            until = std::max(until, after(start, Timing::probe_answer));
        // New writers cannot prolong the wait for ever. One whose samples would be sent in its
        // place is awaited for as long as it may return.
        const bool is_author = scope.group.authors.contains(pair.traits.source);
        const MonoTime last_awaited =
            after(start, is_author ? std::max(limit, Timing::rediscovery) : limit);
        const MonoTime timeout = after(std::min(pair.asked(), last_awaited), limit);
        if (pair.answer() == Pair::Answer::pending) until = std::max(until, timeout);
        // Only its samples show whether a writer with a persistence GUID has restarted its numbers.
        if ((catches_up || pair.traits.source != writer) &&
            pair.is_ahead(scope.evidence(writer, pair)))
            until = std::max(until, std::min(timeout, after(scope.now, Timing::probe_answer)));
    }
    return until;
}

bool Join::has_empty_writer(const ReaderScope& scope) const {
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            const auto pair = pairs_.find(guid);
            if (pair != pairs_.end() && !pair->second.has_ended() &&
                pair->second.answer() != Pair::Answer::none &&
                !group->authors.contains(writer.source))
                return true;
        }
    }
    return false;
}

void Join::begin_search(const ReaderScope& scope, std::uint64_t samples_taken) {
    invariant(scope.reader.state == LateReader::State::waiting,
              "a round's doubts do not change once its search has begun");
    const bool is_first_round =
        scope.has_windows() && !scope.reader.has_decided && !scope.reader.was_served_before();
    for (const auto& [writer, pair] : pairs_) {
        // Crash cover resends nothing of a writer that may have written after the link had
        // returned.
        if (outage_until_ != MonoTime::max() &&
            scope.evidence(writer, pair).last_stamped > outage_until_)
            doubts_.lacks.erase(pair.traits.source);
        // A silent writer's last samples may have reached the store only after the reader's match.
        if (is_first_round && pair.is_active() && pair.answer() == Pair::Answer::none)
            doubts_.add(pair.traits.source, {pair.window().after}, resend_after_short_life);
    }
    for (const auto& [source, lack] : doubts_.lacks)
        round_doubts_.add(source, lack, doubts_.reason);
    // Samples that wait for an ownership ruling are not listed, and only a resend waits for them.
    if (scope.reader.request.is_resend_only || scope.now >= scope.group.undecided_until)
        doubts_.lacks.clear();
    Reordering& order = round_doubts_.order;
    // A history that has ended cannot cross what this round or a later one sends.
    order.histories.merge(std::exchange(doubts_.order.histories, {}));
    if (scope.reader.request.spares_sibling && !round_doubts_.lacks.empty())
        assumption_ =
            "a reader of depth 1 in the same Cyclone DDS process prevents resends of older samples";
    if (goes_by_frames(scope.group)) add_newer_frames(scope, order);
    for (const auto& [writer, pair] : pairs_) {
        // This order check lacks the writer's last samples; see watch_crossings().
        if (order.follows_replay() &&
            (pair.answer() == Pair::Answer::none || pair.is_ahead(scope.evidence(writer, pair))))
            unchecked_.insert(writer);
        // The reader gets the writer's whole history, and will dispose all of its instances.
        const Guid& source = pair.traits.source;
        if (pair.traits.serves_history && !pair.held().empty() && autodisposing_.contains(source))
            autodisposing_[source] = 0;
    }
    // A new gap may have cut the last round short.
    if (order.is_ruled_out(samples_taken) && seen_gaps_of(scope).empty()) order = {};
}

void Join::add_newer_frames(const ReaderScope& scope, Reordering& order) const {
    std::map<Guid, std::set<std::string>> by_source;
    for (const auto& [frame, source] : frames_.sources()) {
        // The other frames have passed an earlier check.
        if (order.sent.contains(scope.reader.rule.series_of(store::unkeyed_instance, source)))
            by_source[source].insert(frame);
    }
    for (const Guid& source : order.histories) {
        for (const std::string& frame : scope.facts.frames_of(source)) {
            if (frames_.contains(frame)) by_source[source].insert(frame);
        }
    }
    for (const auto& [source, frames] : by_source) {
        for (const auto& [frame, newer] :
             scope.facts.newer_frames(scope.group, source, frames, scope.reader))
            order.overtaken.insert(newer);
    }
}

void Join::rely_on(const ReaderScope& scope, const Guid& source, Arrival first, bool is_large) {
    for (auto& [writer, pair] : pairs_) {
        if (pair.traits.source != source || pair.has_ended()) continue;
        Window window =
            pair.is_active() ? pair.window() : Window{pair.asked(), Timing::endpoint_discovery};
        window.after = first - 1;
        window.is_writer_new = window.is_trusted = window.is_brief = false;
        const Duration to_send = scope.timing.writer_answer;
        if (is_large) window.if_responsive = std::max(window.if_responsive, to_send);
        if (is_large || !window.may_drop)
            window.timeout = std::max({window.timeout, window.if_responsive, to_send});
        if (const auto own = scope.group.writers.find(writer); own != scope.group.writers.end())
            window.may_drop = window.may_drop || keeps_too_little(own->second, scope.reader.rule);
        pair.open(window);
        gather_evidence(scope, writer);
    }
}

void Join::step_pair(const ReaderScope& scope, const Guid& writer, Pair& pair) {
    const WriterEvidence known = scope.evidence(writer, pair);
    const bool probes = pair.step(known, scope.timing, scope.now, doubts_);
    if (pair.phase() == Pair::Phase::open && pair.answer() == Pair::Answer::given &&
        known.heard != MonoTime::min() && !is_reader_silent()) {
        const MonoTime repaired = known.heard - Timing::rediscovery;
        pair.on_repaired(repaired, scope.progress.arrival_at(repaired));
    }
    // A silent writer with a persistence GUID is back as another endpoint.
    if (pair.answer() == Pair::Answer::none && sender_of(pair.traits.source) != nullptr)
        pair.on_end({}, doubts_);
    if (!probes) return;
    probes_.emplace_back(action::ProbeWriter{writer});
    // A writer that does not answer may be behind a failed link, together with the reader.
    if (scope.has_windows() && !scope.reader.location.is_on_this_machine())
        probes_.emplace_back(action::Monitor{scope.reader.data.guid.prefix, scope.now});
    gather_evidence(scope, writer, end_of(pair.window(), known));
}

void Join::step(const ReaderScope& scope) {
    bool has_new_silence = false;
    for (auto& [writer, pair] : pairs_) {
        if (pair.is_assumed())
            assumption_ = "a short-lived writer may not have discovered the reader";
        if (pair.traits.autodisposes && !pair.has_ended() && !autodisposing_.contains(writer))
            note_autodispose(scope, pair, scope.evidence(writer, pair).heard);
        if (!pair.is_active() && pair.answer() != Pair::Answer::pending) continue;
        const bool was_pending = pair.answer() == Pair::Answer::pending;
        step_pair(scope, writer, pair);
        has_new_silence = has_new_silence || (was_pending && pair.answer() == Pair::Answer::none);
    }
    if (has_new_silence) ask_survivors(scope);
    if (former_owners_.take_expired(scope.now) && scope.reader.has_replay)
        doubts_.order.may_be_rejected = true;
    watch_crossings(scope);
    watch_histories(scope);
    drop_obsolete(scope);
}

// Forgets what concerns ended writers and sources without stored samples.
void Join::drop_obsolete(const ReaderScope& scope) {
    const std::set<Guid>& authors = scope.group.authors;
    std::erase_if(doubts_.lacks, [&](const auto& one) { return !authors.contains(one.first); });
    if (scope.reader.state != LateReader::State::done) return;
    if (is_over()) {
        disposers_.clear();
        is_interrupted_ = false;
    }
    // The crashed run of a restarted writer stays until its lease ends, or each round would wait
    // for it.
    std::erase_if(pairs_, [&](const auto& one) {
        const auto& [writer, pair] = one;
        return pair.has_ended() &&
               !(pair.answer() == Pair::Answer::none && writer != pair.traits.source &&
                 scope.evidence(writer, pair).held);
    });
    std::erase_if(autodisposing_, [&](const auto& one) {
        return !authors.contains(one.first) && !pairs_.contains(one.first);
    });
    if (doubts_.lacks.empty())
        std::erase_if(receipts_,
                      [&](const auto& one) { return !scope.group.has_writer_of(one.first); });
}

// A sample that the daemon receives only now may have reached the reader before the daemon's
// values.
void Join::watch_crossings(const ReaderScope& scope) {
    if (scope.now > after(served_, Timing::rediscovery)) checked_.clear();
    std::erase_if(unchecked_, [&](const Guid& writer) {
        if (!pairs_.contains(writer)) return true;
        const Pair& pair = pairs_.at(writer);
        const WriterEvidence known = scope.evidence(writer, pair);
        if (pair.answer() != Pair::Answer::given || pair.is_ahead(known)) return false;
        // Crash cover does not record all writers, and so risks no repeat of a later value.
        const bool has_later =
            after(served_, clock_tolerance) < known.last_stamped && known.last_stamped <= scope.now;
        if (known.first_written < served_ && (scope.has_windows() || !has_later)) {
            check_again(scope);
            if (pair.is_delivering()) delivering_.insert(writer);
        }
        return true;
    });
}

// A live writer's history may follow the daemon's values until the writer's window ends.
void Join::watch_histories(const ReaderScope& scope) {
    // The client filter cannot undo the instance state of an older value, whoever sent the newest.
    const bool is_filtered = scope.reader.is_filtered_table();
    const auto may_cross = [&](const Pair& pair) {
        return pair.is_delivering() || (is_filtered && pair.is_open());
    };
    for (const auto& [writer, pair] : pairs_) {
        if (is_filtered && pair.is_open()) delivering_.insert(writer);
    }
    std::erase_if(delivering_, [&](const Guid& writer) {
        if (!pairs_.contains(writer)) return true;
        const Pair& pair = pairs_.at(writer);
        if (may_cross(pair)) return false;
        if (scope.has_windows()) doubts_.order.histories.insert(pair.traits.source);
        return true;
    });
}

void Join::check_again(const ReaderScope& scope) {
    if (checked_.empty() || scope.now > after(served_, Timing::rediscovery)) return;
    Reordering& order = doubts_.order;
    order.sent.insert(checked_.begin(), checked_.end());
    order.samples_taken.reset();
    order.first_sent = order.summary = 0;
}

// --- questions

OpenJoin Join::summary(const ReaderScope& scope) const {
    OpenJoin open{.crossed_after = std::min(doubts_.order.summary, doubts_.order.unknown_after)};
    if (!scope.has_windows()) return open;
    if (is_reader_silent()) open.add_lack({}, scope.progress.arrival_at(silent_since_));
    for (const auto& [source, lack] : doubts_.lacks)
        open.add_lack(source, lack.after);
    std::set<Guid> histories = doubts_.order.histories;
    for (const auto& [writer, pair] : pairs_) {
        const Window& window = pair.window();
        if (pair.is_active() && scope.group.writers.contains(writer) &&
            (window.may_drop || !window.is_trusted))
            open.add_lack(pair.traits.source, window.after);
        if (pair.is_delivering()) histories.insert(pair.traits.source);
    }
    if (histories.empty()) return open;
    // The next run repeats the values that another writer's history may have followed.
    for (const auto* values : {&checked_, &doubts_.order.sent}) {
        for (const auto& [series, value] : *values) {
            if (histories.size() > histories.count(value.id.writer))
                open.crossed_after = std::min(open.crossed_after, value.arrival - 1);
        }
    }
    return open;
}

MonoTime Join::next_deadline(const Timing& timing) const {
    MonoTime due = former_owners_.next_deadline();
    for (const auto& [writer, pair] : pairs_)
        due = std::min(due, pair.next_deadline(timing));
    return due;
}

bool Join::has_open_window() const {
    return std::ranges::any_of(pairs_, [](const auto& one) {
        return one.second.is_active() && one.second.answer() != Pair::Answer::none;
    });
}

bool Join::awaits_older_values(const std::set<Guid>& sources) const {
    return !doubts_.order.empty() || std::ranges::any_of(pairs_, [&](const auto& one) {
        const Pair& pair = one.second;
        return pair.is_active() && pair.answer() != Pair::Answer::none &&
               !pair.window().is_writer_new && !pair.held().empty() &&
               sources.size() > sources.count(pair.traits.source);
    });
}

const Pair* Join::sender_of(const Guid& source) const {
    for (const auto& [writer, pair] : pairs_) {
        if (pair.traits.source == source && pair.answer() != Pair::Answer::none) return &pair;
    }
    return nullptr;
}

}  // namespace durability::service
