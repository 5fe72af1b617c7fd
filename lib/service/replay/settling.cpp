#include "service/replay/settling.hpp"

#include "base/invariant.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/writer_history.hpp"

#include <algorithm>
#include <functional>

namespace durability::service {
namespace {

constexpr Duration reached_interval = std::chrono::seconds{10};

// Whether an outage of the reader's link hides from the daemon what the writer sends the reader.
bool is_beside_remote_reader(const ReaderScope& scope, const Pair& pair) {
    return scope.decider().has_windows() && !scope.reader.location.is_on_this_machine() &&
           !pair.traits.crosses_link;
}

// A single writer competes with none. Without windows, the order is left to the writers.
bool can_compete(const ReaderScope& scope, const Guid& source) {
    const SourceSet& authors = scope.group.authors;
    return authors.size() > authors.count(source) && scope.reader.needs_repeats() &&
           scope.decider().has_windows();
}

// `writer` is a source, or the endpoint that has last written under a persistence GUID.
bool has_written(const ReaderScope& scope, const Guid& writer) {
    return std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
        const auto is_its_source = [&](const Guid& source) {
            return scope.facts.writer_state(*group, source, scope.reader).endpoint == writer;
        };
        return group->authors.contains(writer) ||
               std::ranges::any_of(group->authors, is_its_source);
    });
}

bool has_miss_since(const ReaderScope& scope, MonoTime time) {
    return std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
        return std::ranges::any_of(group->missed.all(), [&](const MissedSamples::Entry& one) {
            return one.noticed.mono > time;
        });
    });
}

// The entry of Covered::unconfirmed for a writer that keeps no history, but has held samples that
// some reader had not acknowledged. A new reader gets those like a history.
Guid holder_key(const Guid& source) {
    return {source.prefix, entity::participant};
}

// The source's samples may reach the reader after newer values.
void note_competitor(const ReaderScope& scope, const Guid& source, Covered::Unconfirmed& sources) {
    note_unconfirmed(sources, source, store::max_arrival);
    if (scope.group.authors.contains(source) && !may_keep_history(scope.group, source))
        note_unconfirmed(sources, holder_key(source), store::max_arrival);
}

// A writer that the daemon has not found again may still send a new reader its history. On
// another host, it may not have discovered that reader either. `unsettled`: by the last run.
void note_returning(const ReaderScope& scope,
                    const Covered::Unconfirmed& unsettled,
                    Covered::Unconfirmed& sources) {
    const auto note = std::bind_front(note_unconfirmed, std::ref(sources));
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const Guid& source : group->returning) {
            if (unsettled.contains(source)) note(source, unsettled.at(source));
            if (scope.reader.was_served_before()) continue;
            const WriterState state = scope.facts.writer_state(*group, source, scope.reader);
            if (state.is_heard) note(source, store::max_arrival);
            if (state.host != 0) note(source, scope.progress.arrival_at(group->opened));
        }
    }
}

// The daemon may go down before the multicast of a writer that only seems confined.
void note_confined(const ServedGroup& group,
                   const Doubts& kept_back,
                   Covered::Unconfirmed& sources) {
    for (const auto& [guid, writer] : group.writers) {
        if (writer.location.is_confined && kept_back.lacks.contains(writer.source))
            note_unconfirmed(sources, writer.source, kept_back.lacks.at(writer.source).after);
    }
}

}  // namespace

// Probes of both participants are the evidence that ends a window early, or extends it.
void Settling::gather_evidence(const ReaderScope& scope, const Guid& writer, MonoTime end) {
    const Window& window = pairs_.at(writer).window();
    const bool watches_loss = window.may_drop || (window.is_between_hosts && window.may_reorder());
    const MonoTime until =
        std::max(end, after(window.since, watches_loss ? window.timeout : window.if_responsive));
    if (until <= scope.now || window.if_responsive == window.timeout) return;
    for (const GuidPrefix& participant : {writer.prefix, scope.reader.data.guid.prefix})
        probes_.emplace_back(action::Monitor{participant, until});
}

void Settling::start(const ReaderScope& scope, const GuidPrefix& process) {
    const LateReader& reader = scope.reader;
    end_round();  // of another group, from which this object may be a copy
    reached_ = scope.progress.arrival_at(scope.now);
    if (reader.is_just_found && reader.created_before != MonoTime::min())
        restore_unstored_groups(scope, process);
    for (const ServedGroup* group : scope.competing_groups())
        restore_group(scope, *group, process);
    // A window that was opened for another group has followed that group's depth.
    for (const auto& [guid, writer] : scope.group.writers) {
        if (pairs_.contains(guid) && scope.decider().has_windows() && pairs_.at(guid).is_active() &&
            !pairs_.at(guid).window().may_drop && keeps_too_little(writer, reader.rule))
            open_discovery_window(scope, writer);
    }
}

void Settling::restore_group(const ReaderScope& scope,
                             const ServedGroup& group,
                             const GuidPrefix& process) {
    const LateReader& reader = scope.reader;
    const Covered* const record =
        scope.progress.find({group.replay.guid.entity, process}, reader.data.guid);
    const bool is_back = reader.was_served_before() || reader.was_cut_off;
    const Covered known = record != nullptr && is_back ? *record : Covered{};
    // A group that has matched the reader just before this one has written its record itself.
    const bool is_only_matched = record != nullptr && record->awaits_first_round() &&
                                 !reader.is_just_found && &group != &scope.group;
    has_record_ = has_record_ || (record != nullptr && !is_only_matched);
    autodisposing_.insert(known.autodisposing.begin(), known.autodisposing.end());
    restore_order(scope, known);
    for (const Guid& source : group.authors)
        restore(scope, group, source, known);
    for (const auto& [guid, writer] : group.writers)
        on_matched(scope, writer);
}

// The windows of the group's writers were opened without knowledge of their stored samples.
void Settling::on_group_opened(const ReaderScope& scope,
                               const ServedGroup& group,
                               const GuidPrefix& process) {
    restore_group(scope, group, process);
    for (const auto& [guid, writer] : group.writers) {
        if (pairs_.contains(guid) && scope.decider().has_windows() && pairs_.at(guid).is_active())
            open_discovery_window(scope, writer);
    }
}

// A group without samples is not stored, so only the reader's record with that group names its
// writers.
void Settling::restore_unstored_groups(const ReaderScope& scope, const GuidPrefix& process) {
    std::vector<EntityId> others = scope.progress.writers_of(process);
    for (const ServedGroup* group : scope.competing_groups())
        std::erase(others, group->replay.guid.entity);
    for (const EntityId other : others) {
        if (const Covered* const record =
                scope.progress.find({other, process}, scope.reader.data.guid))
            restore_empty_writers(scope, *record);
    }
}

void Settling::restore_empty_writers(const ReaderScope& scope, const Covered& known) {
    if (!known.is_there() && !known.has_left_in_earlier_run) return;
    for (const auto& [writer, after] : known.unconfirmed) {
        if (writer.entity.is_writer() && !has_written(scope, writer))
            unheard_.suspect_from_last_run(writer);
    }
}

void Settling::restore_order(const ReaderScope& scope, const Covered& known) {
    Reordering& order = doubts_.order;
    if (known.unordered_after) {
        const bool is_first = order.unknown_after == store::max_arrival;
        order.unknown_through =
            std::max(is_first ? 0 : order.unknown_through, known.unordered_through);
        order.unknown_after = std::min(order.unknown_after, *known.unordered_after);
        order.series.add(known.unordered_series);
    }
    served_ = std::max(served_, known.served);
    was_served_earlier_ = was_served_earlier_ || (known.is_there() && !known.acknowledged.empty());
    restore_empty_writers(scope, known);
    for (const Guid& writer : known.cut_off_writers)
        unheard_.suspect(writer);
    unheard_.on_outage(scope.reader.appeared);
}

void Settling::restore(const ReaderScope& scope,
                       const ServedGroup& group,
                       const Guid& source,
                       const Covered& known) {
    const WriterState state = scope.facts.writer_state(group, source, scope.reader);
    std::optional<Arrival> after = known.unconfirmed_after(source);
    if (!after) after = known.unconfirmed_after(state.endpoint);
    const bool is_named = known.unconfirmed.contains(source) ||
                          (state.endpoint != Guid{} && known.unconfirmed.contains(state.endpoint));
    // A doubt about all samples of this run says nothing of a source that had ended before.
    const bool is_unconfirmed = after && (is_named || !state.has_earlier_end ||
                                          *after < scope.progress.arrival_at(group.opened));
    const Arrival confirmed = is_unconfirmed ? *after : store::max_arrival;
    if (confirmed != store::max_arrival) doubts_.add(source, {confirmed}, resend_after_restart);
    // The writer has come and gone in this run, before the daemon has found the reader again.
    if (known.is_there() && scope.decider().has_windows() && !state.is_live &&
        state.last_heard > group.opened)
        doubts_.add(source, {scope.progress.arrival_at(group.opened)}, resend_after_short_life);
    // An ended writer's samples that wait for an ownership ruling get their arrival numbers later.
    if (group.undecided_until != MonoTime::min() && !state.is_live &&
        !scope.reader.was_served_before() && scope.decider().has_windows())
        doubts_.add(source, {scope.progress.arrival_at(scope.now)}, resend_after_short_life);
    // Before its restart or reload, the daemon may have sent the writer's values as write-disposes.
    if (state.had_end && known.is_there() && known.autodisposing.contains(source) &&
        !known.acknowledged.empty())
        disposed_.insert(source);
    // The writers of the last run may have sent what they held while the daemon was down.
    const bool has_held = known.unconfirmed.contains(holder_key(source));
    const bool competes =
        has_held || ((is_unconfirmed || state.heard_after == 0) && may_keep_history(group, source));
    if (has_held) note_unconfirmed(unsettled_, holder_key(source), store::max_arrival);
    if (competes) doubts_.order.competing.insert(source);
    if (competes || is_unconfirmed) note_unconfirmed(unsettled_, source, confirmed);
}

// The store does not know these writers, so only the reader's record can tell the next run that one
// may have written its first value during the downtime.
std::vector<Guid> Settling::empty_writers(const ReaderScope& scope) const {
    constexpr std::size_t most_writers = 4;
    std::vector<Guid> writers;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            // A sample that waits for its ownership ruling is not stored yet.
            const bool may_be_unknown =
                !group->authors.contains(writer.source) ||
                (!writer.is_resumed && group->undecided_until != MonoTime::min());
            if (writers.size() < most_writers && may_be_unknown && pairs_.contains(guid) &&
                !pairs_.at(guid).has_ended())
                writers.push_back(guid);
        }
    }
    return writers;
}

Covered::Unconfirmed Settling::unconfirmed(const ReaderScope& scope) const {
    Covered::Unconfirmed sources;
    if (!scope.decider().has_windows()) return sources;
    const auto note = std::bind_front(note_unconfirmed, std::ref(sources));
    if (silent_since_ != MonoTime::max()) note(Guid{}, scope.progress.arrival_at(silent_since_));
    // The daemon may go down before its probes show that the reader's link has failed.
    if (!scope.reader.location.is_on_this_machine()) {
        note(scope.reader.data.guid, reached_);
        if (missing_since_ != MonoTime::max())
            note(Guid{}, scope.progress.arrival_at(missing_since_));
    }
    // A reader that has returned may have the samples of its absence from their writers.
    if (const Arrival left = scope.reader.request.left_at; left != store::max_arrival)
        note(Guid{}, left);
    // An older outage of the reader is known by now.
    for (const auto& [source, heard] : ended_) {
        if (scope.group.authors.contains(source))
            note(source, scope.progress.arrival_at(scope.now - 2 * Timing::unreachable));
    }
    for (const auto& [source, lack] : doubts_.lacks)
        note(source, lack.after);
    note_confined(scope.group, kept_back_, sources);
    for (const Guid& source : doubts_.order.competing)
        note_competitor(scope, source, sources);
    note_returning(scope, unsettled_, sources);
    for (const Guid& writer : empty_writers(scope))
        note(writer, store::max_arrival);
    // The next run takes over the empty writers that a short run has not found again.
    for (const auto& [writer, since] : unheard_.unanswered()) {
        if (scope.now < after(scope.group.opened, Timing::rediscovery))
            note(writer, store::max_arrival);
    }
    for (const auto& [writer, pair] : pairs_) {
        if (!pair.is_active()) continue;
        if (pair.window().may_reorder()) note_competitor(scope, pair.traits.source, sources);
        if (scope.group.writers.contains(writer) &&
            (pair.window().may_drop || !pair.window().is_trusted) &&
            (pair.phase() != Pair::Phase::settled || pair.window().is_between_hosts))
            note(pair.traits.source, pair.window().after);
    }
    return sources;
}

Arrival Settling::unordered_through() const {
    const Reordering& checked = round_doubts_.order;
    const bool is_bounded = checked.follows_replay() && checked.overtaken.empty() &&
                            !doubts_.order.follows_replay() && doubts_.order.overtaken.empty();
    return is_bounded ? checked.unknown_through : store::max_arrival;
}

// A late backlog also puts in doubt the values whose order has been checked.
SeriesFilter Settling::unordered_series() const {
    SeriesFilter series = doubts_.order.series;
    series.add(replayed_series_);
    return series;
}

std::vector<Guid> Settling::cut_off_writers(const ReaderScope& scope) const {
    std::vector<Guid> writers = unheard_.vanished();
    for (const auto& [writer, pair] : pairs_) {
        if (!pair.has_ended() && is_beside_remote_reader(scope, pair)) writers.push_back(writer);
    }
    return writers;
}

Pair* Settling::pair_with(const ReaderScope& scope, const SourceWriter& writer) {
    const auto traits = scope.facts.traits(writer, scope.reader);
    if (traits) pairs_[writer.data.guid].traits = *traits;
    if (!traits) pairs_.erase(writer.data.guid);
    return traits ? &pairs_.at(writer.data.guid) : nullptr;
}

// A writer that has crashed before the reader's start has given it nothing to dispose. Its last
// packets may still arrive just afterwards, but no answer to the reader's first probe.
void Settling::note_autodispose(const ReaderScope& scope, const Pair& pair, MonoTime heard) {
    const bool has_answered =
        pair.asked() != MonoTime::min() && pair.answer() == Pair::Answer::given;
    const Duration in_flight = has_answered ? Duration{} : Timing::probe_answer;
    if (pair.traits.autodisposes && heard >= after(scope.reader.created, in_flight))
        autodisposing_.emplace(pair.traits.source,
                               scope.progress.arrival_at(scope.reader.present_since));
}

void Settling::on_matched(const ReaderScope& scope, const SourceWriter& writer) {
    const Guid& guid = writer.data.guid;
    if (pairs_.contains(guid) && pairs_.at(guid).has_ended()) pairs_.erase(guid);
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr) return;
    // The writer was taken for ended, and the daemon has disposed its instances at the reader.
    if (disposed_.erase(guid) != 0) {
        doubts_.order.add_overtaken(guid);
        doubts_.order.has_false_disposes = true;
    }
    if (is_beside_remote_reader(scope, *pair)) suspect_after_outage(scope, writer);
    // The last run may have served the reader without regard to a remote writer, which it took for
    // ended or had not discovered. Crash cover also matches the reader anew whenever it hides its
    // replay writer.
    const bool may_be_news = scope.decider().has_windows() ||
                             scope.now < after(writer.appeared, Timing::periodic_repair);
    const bool is_back = was_served_earlier_ && may_be_news && served_ == MonoTime::min() &&
                         !writer.location.is_local && writer.appeared != MonoTime::min();
    if (is_back) served_ = scope.group.opened;
    release_kept_back();
    // The reader may have discovered the writer before the daemon did; see check_backlogs().
    const bool is_found_in_absence = scope.reader.was_cut_off && served_ < writer.appeared &&
                                     writer.appeared <= scope.reader.appeared;
    if (is_back || (served_ != MonoTime::min() && (writer.samples == 0 || is_found_in_absence))) {
        unchecked_.insert(guid);
        ask(scope, writer);
    }
    if (scope.decider().has_windows() && !pair->is_active() && !pair->has_served())
        open_discovery_window(scope, writer);
}

// A writer that an outage has hidden together with the reader may end before it has said what it
// wrote meanwhile. A new reader still gets its first history.
void Settling::suspect_after_outage(const ReaderScope& scope, const SourceWriter& writer) {
    const LateReader& reader = scope.reader;
    if (reader.state != LateReader::State::waiting || reader.has_decided) return;
    if (reader.was_cut_off) {
        unheard_.suspect(writer.data.guid);
        unheard_.on_outage(reader.appeared);
    } else if (reader.is_found_late() && reader.appeared > scope.group.opened &&
               writer.appeared < reader.created) {
        unheard_.on_unheard_end(writer.data.guid, reader.appeared);
    }
}

void Settling::release_kept_back() {
    for (const auto& [source, lack] : std::exchange(kept_back_.lacks, {}))
        doubts_.add(source, lack, resend_after_return);
}

void Settling::open_discovery_window(const ReaderScope& scope, const SourceWriter& writer) {
    Pair& pair = pairs_.at(writer.data.guid);
    Window window = scope.facts.window(writer, scope.reader);
    // The window was open when the daemon's last run ended, and a link may have been down since.
    if (const auto open = unsettled_.extract(writer.source);
        open && window.since == MonoTime::min()) {
        window.since = scope.now;
        window.may_drop = window.may_drop && open.mapped() != store::max_arrival;
        window.competes =
            pair.traits.serves_history || unsettled_.contains(holder_key(writer.source));
        window.is_checked_twice = window.is_checked_twice || pair.traits.crosses_link;
    }
    if (after(window.since, window.timeout) <= scope.now) return;
    window.after = scope.progress.arrival_at(window.since);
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

void Settling::on_answer(const ReaderScope& scope, const Guid& writer, SequenceRange held) {
    const auto pair = pairs_.find(writer);
    if (pair == pairs_.end()) return;
    const Pair::Answer before = pair->second.answer();
    if (before == Pair::Answer::none) release_kept_back();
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
void Settling::ask_survivors(const ReaderScope& scope) {
    if (!scope.reader.rule.is_one_map || scope.reader.state != LateReader::State::waiting) return;
    for (auto& [writer, pair] : pairs_) {
        if (pair.has_ended() || pair.answer() != Pair::Answer::given || pair.held().empty())
            continue;
        pair.ask(scope.evidence(writer, pair), scope.now);
        probes_.emplace_back(action::ProbeWriter{writer});
    }
}

void Settling::on_end(const ReaderScope& scope, const EndedWriter& ended) {
    if (const auto pair = pairs_.find(ended.writer); pair != pairs_.end()) {
        const bool is_news = !pair->second.has_ended();
        const bool was_back = is_news && pair->second.has_returned_unanswered(ended.last_heard);
        note_autodispose(scope, pair->second, ended.last_heard);
        pair->second.on_end(ended, doubts_);
        if (is_news) ask_survivors(scope);
        if (ended.has_exited && scope.decider().has_windows()) last_exit_ = scope.now;
        if (ended.is_unheard || was_back) unheard_.on_unheard_end(ended.writer, ended.last_heard);
        if (is_beside_remote_reader(scope, pair->second))
            unheard_.suspect(ended.writer, ended.has_exited ? ended.last_heard : MonoTime::max());
    }
    if (ended.disposes_after) autodisposing_.erase(ended.source);  // the store has the disposes
    if (ended.group != &scope.group) return;
    const bool crosses_link =
        pairs_.contains(ended.writer) && pairs_.at(ended.writer).traits.crosses_link;
    ended_.emplace(ended.source, crosses_link ? ended.last_heard : MonoTime::max());
    if (crosses_link && scope.decider().has_windows())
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

bool Settling::on_reader_answered(const ReaderScope& scope, std::optional<Outage> outage) {
    const std::map<Guid, MonoTime> ended = std::exchange(ended_, {});
    silent_since_ = missing_since_ = MonoTime::max();
    const bool is_long = outage && outage->is_long();
    if (outage && !is_long) note_short_outage(scope, *outage);
    for (const auto& [source, heard] : ended) {
        std::optional<MonoTime> since = short_outages_.unrepaired_since(heard);
        // The repairs of live writers may follow the resend. That leaves only the order in doubt.
        if (since) open_outage_windows(scope, {scope.now, Reachability::Silence::short_outage});
        if (!since && is_long) since = outage->since;
        if (since) doubts_.add(source, {scope.progress.arrival_at(*since)}, resend_after_outage);
        // The answered probe may have crossed the link before the writer's last sample.
        if (!since && heard != MonoTime::max() && scope.decider().has_windows() &&
            scope.facts.last_heard(scope.reader) < after(heard, Timing::round_trip))
            ended_.emplace(source, heard);
    }
    if (!outage) {
        unheard_.on_no_outage();
        const bool is_due = scope.now >= after(reached_at_, reached_interval);
        if (is_due) {
            reached_at_ = scope.now;
            reached_ = scope.progress.arrival_at(scope.now - Timing::probe_answer);
        }
        return is_due || !ended.empty() || !unchecked_.empty();
    }
    outage_until_ = outage->until;
    if (outage->silence >= Reachability::Silence::link_failure) open_outage_windows(scope, *outage);
    if (is_long && scope.facts.may_have_expired(scope.reader, outage->since))
        open_rediscovery_windows(scope, outage->since - scope.reader.lease);
    ask_cut_off_writers(scope, *outage);
    return true;
}

void Settling::note_short_outage(const ReaderScope& scope, const Outage& outage) {
    short_outages_.note(outage.since, scope.now);
    // Random packet loss looks the same, so this opens no window.
    if (outage.silence != Reachability::Silence::short_outage || scope.reader.rule.drops_older() ||
        scope.progress.arrival_at(outage.since) == scope.progress.arrival_at(scope.now))
        return;
    for (const auto& [guid, writer] : scope.group.writers) {
        if (pairs_.contains(guid) && pairs_.at(guid).traits.crosses_link && depth_of(writer.data))
            assumption_ =
                "a live writer may have dropped samples during a short outage of the link";
    }
}

// Live writers repair the loss themselves, unless they end first or keep too little.
void Settling::open_outage_windows(const ReaderScope& scope, const Outage& outage) {
    const Duration repair = scope.decider().repair_time();
    Window window{scope.now, repair, repair, scope.progress.arrival_at(outage.since)};
    window.is_outage = true;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            window.competes = group->authors.contains(writer.source);
            window.may_drop = outage.silence >= Reachability::Silence::link_failure &&
                              scope.decider().has_windows() &&
                              keeps_too_little(writer, scope.reader.rule);
            Pair* const pair = pair_with(scope, writer);
            if (pair == nullptr) continue;
            if (outage.is_long() || pair->traits.crosses_link) pair->open(window);
        }
    }
}

bool Settling::on_writer_cut_off(const ReaderScope& scope,
                                 const SourceWriter& writer,
                                 const WriterSilence& silence) {
    const Pair* const pair = pair_with(scope, writer);
    return pair != nullptr && pair->window().since < silence.until &&
           open_rediscovery_window(scope, writer, silence.since, silence.until);
}

void Settling::open_rediscovery_windows(const ReaderScope& scope, MonoTime since) {
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers)
            open_rediscovery_window(scope, writer, since, scope.now);
    }
}

// The writer may have lost the reader between the two times, and dropped what it had held for it.
bool Settling::open_rediscovery_window(const ReaderScope& scope,
                                       const SourceWriter& writer,
                                       MonoTime since,
                                       MonoTime until) {
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr || !scope.decider().has_windows() ||
        discovery::have_same_host(writer.location, scope.reader.location))
        return false;
    pair->open(
        {.since = until,
         .if_responsive = Timing::rediscovery,
         .timeout = Timing::rediscovery,
         .after = scope.progress.arrival_at(since),
         .may_drop = !pair->traits.serves_history || keeps_too_little(writer, scope.reader.rule),
         .competes = true,
         .is_outage = true});
    return true;
}

void Settling::ask_cut_off_writers(const ReaderScope& scope, const Outage& outage) {
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            const Pair* const pair = pair_with(scope, writer);
            if (pair == nullptr || !is_beside_remote_reader(scope, *pair)) continue;
            // A writer that had ignored its probes while the link still worked has ended before.
            const bool was_silent = pair->answer() != Pair::Answer::given &&
                                    scope.evidence(guid, *pair).heard < pair->asked() &&
                                    after(pair->asked(), Timing::round_trip) < outage.since;
            if (!was_silent) unheard_.suspect(guid);
            ask(scope, writer);
        }
    }
    // The link has returned before the next probe, whose answer the probe after that has noticed.
    const Duration interval = outage.is_long() ? Timing::unreachable : Timing::probe_answer;
    unheard_.on_outage(scope.now, 2 * interval + Timing::round_trip);
}

void Settling::on_copied(const Guid& source, Arrival after) {
    doubts_.add(source, {after}, resend_after_copy);
}

void Settling::on_unconfined(const Guid& source, bool is_new_in_reach) {
    doubts_.order.competing.insert(source);
    // The daemon has sent its values without regard to that source, with any group.
    if (!is_new_in_reach || (served_ == MonoTime::min() && !doubts_.order.follows_replay())) return;
    doubts_.order.add_overtaken(source);
    doubts_.order.summary = 0;
}

void Settling::on_writer_unconfined(const ReaderScope& scope, const Guid& source) {
    on_unconfined(source, true);
    release_kept_back();
    if (scope.decider().has_windows() && !scope.reader.was_served_before())
        doubts_.add(source, {}, resend_after_move);
}

void Settling::on_sent(const LateReader& sender,
                       const store::ListedSample& value,
                       bool is_outdated,
                       Reception reception) {
    invariant(sender.state == LateReader::State::sending && value.instance != 0,
              "only a round's values of known instances can be reordered");
    const Round& round = sender.round;
    const RoundInput& input = round.input();
    Reordering& order = doubts_.order;
    if (sender.may_get_dispose && round.is_write_dispose(value)) disposed_.insert(value.id.writer);
    if (round.value_of(value).is_dispose) disposers_.insert(value.id.writer);
    if (order.sent.empty()) order.samples_taken = input.samples_taken;
    order.unknown_through = order.sent_through = store::max_arrival;
    // A history is sent although the reader may have newer values or a deferred operation already.
    if (is_outdated || !sender.decision.deferred.empty() ||
        (!input.rule.drops_older() && input.reader.has_other_input))
        order.samples_taken.reset();
    // Another writer's value can be newer although it arrived earlier, as before an autodispose.
    // So can the same writer's, in a log whose gap another daemon has filled.
    const bool is_unordered =
        input.writers.size() > 1 || (!input.gaps.evicts && input.reader.has_other_input);
    order.first_sent = is_outdated || is_unordered ? 0 : std::min(order.first_sent, value.arrival);
    order.summary = std::min(order.summary, sender.decision.unordered_after);
    const std::uint64_t series = input.rule.series_of(value.instance, value.id.writer);
    order.series.add(series);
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
        if (last->second.arrival != value.arrival) order.unlikely.insert(series);
    } else if (order.sent.size() < Reordering::most_sent) {
        order.sent.emplace(series, value);
    } else {
        order.unknown_after = std::min(order.unknown_after, order.summary);
    }
}

void Settling::on_absence(const ReaderScope& scope, Arrival after) {
    for (const Guid& source : scope.group.authors)
        doubts_.add(source, {after}, resend_after_restart);
}

void Settling::ask(const ReaderScope& scope, const SourceWriter& writer) {
    Pair* const pair = pair_with(scope, writer);
    if (pair == nullptr) return;
    pair->ask(scope.evidence(writer.data.guid, *pair), scope.now);
    probes_.emplace_back(action::ProbeWriter{writer.data.guid});
}

void Settling::begin_order_check(const ReaderScope& scope) {
    const MonoTime now = scope.now;
    invariant(round_doubts_.empty(), "the last round has resolved its doubts");
    Reordering& order = round_doubts_.order = std::exchange(doubts_.order, {});
    if (now > after(served_, Timing::rediscovery)) {
        replayed_.clear();
        replayed_series_ = {};
        has_replayed_dispose_ = false;
    }
    // A sample that was missed since may have followed the daemon's value. With a key, it is more
    // likely of another instance.
    if (!scope.group.meta.key.keyed && has_miss_since(scope, served_)) replayed_.clear();
    replayed_series_.add(order.series);
    if (order.follows_replay()) served_ = now;
    const auto is_being_stored = [&](const auto& one) {
        return scope.evidence(one.first, one.second).has_uncommitted;
    };
    // An uncommitted sample may also have preceded the daemon's, and has no known arrival number.
    if (std::ranges::none_of(pairs_, is_being_stored))
        order.unknown_through = std::min(order.unknown_through, scope.progress.arrival_at(now));
    if (!order.overtaken.empty()) {
        order.replayed = replayed_;
        order.has_false_disposes = order.has_false_disposes || has_replayed_dispose_;
    }
    for (const auto& [series, value] : order.sent) {
        if (replayed_.size() < Reordering::most_sent) replayed_.insert(series);
        has_replayed_dispose_ = has_replayed_dispose_ || value.lifecycle != Lifecycle::data;
    }
}

MonoTime Settling::answers_until(const ReaderScope& scope, bool catches_up) const {
    const MonoTime start = scope.reader.waiting_since;
    const Duration limit = scope.timing.writer_answer;
    // A goodbye can overtake the writer's last sample, which the reader may have.
    MonoTime until = after(std::min(last_exit_, after(start, limit)), Timing::probe_answer);
    for (const auto& [writer, pair] : pairs_) {
        if (pair.answer() == Pair::Answer::none) continue;
        // A steady writer's next sample makes a repeat of its last one needless.
        if (scope.reader.request.is_resend_only)
            until = std::max(until, after(start, Timing::probe_answer));
        const MonoTime timeout = after(std::min(pair.asked(), after(start, limit)), limit);
        if (pair.answer() == Pair::Answer::pending) until = std::max(until, timeout);
        // Only its samples show whether a writer with a persistence GUID has restarted its numbers.
        if ((catches_up || pair.traits.source != writer) &&
            pair.is_ahead(scope.evidence(writer, pair)))
            until = std::max(until, std::min(timeout, after(scope.now, Timing::probe_answer)));
    }
    return until;
}

bool Settling::has_empty_writer(const ReaderScope& scope) const {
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

void Settling::begin_search(const ReaderScope& scope, std::uint64_t samples_taken) {
    invariant(scope.reader.state == LateReader::State::waiting,
              "a round's doubts do not change once its search has begun");
    const bool is_first_round = scope.decider().has_windows() && !scope.reader.has_decided &&
                                !scope.reader.was_served_before();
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
    if (scope.reader.request.spares_sibling && !round_doubts_.lacks.empty())
        assumption_ =
            "a reader of depth 1 in the same Cyclone DDS process prevents resends of older samples";
    take_ended_competitors(scope);
    if (goes_by_frames(scope.group)) add_newer_frames(scope, order);
    for (const auto& [writer, pair] : pairs_) {
        // This order check lacks the writer's last samples; see check_backlogs().
        if (!order.empty() &&
            (pair.answer() == Pair::Answer::none || pair.is_ahead(scope.evidence(writer, pair))))
            unchecked_.insert(writer);
        // The reader gets the writer's whole history, and will dispose all of its instances.
        const Guid& source = pair.traits.source;
        if (pair.traits.serves_history && !pair.held().empty() && autodisposing_.contains(source))
            autodisposing_[source] = 0;
    }
    // A missed sample may have cut the last round short.
    if (order.is_ruled_out(samples_taken) && scope.decider().gaps(scope).missed.empty()) order = {};
}

// All that a writer has sent before its end or silence precedes this round. So the round's own
// newest value needs no repeat.
void Settling::take_ended_competitors(const ReaderScope& scope) {
    for (const auto& [writer, pair] : pairs_) {
        const Guid& source = pair.traits.source;
        const auto is_live = [&](const auto& other) {
            return other.second.traits.source == source && other.second.may_reach_reader();
        };
        if (std::ranges::any_of(pairs_, is_live) || !can_compete(scope, source)) continue;
        round_doubts_.order.competing.insert(doubts_.order.competing.extract(source));
        round_doubts_.order.early_writers.insert(doubts_.order.early_writers.extract(source));
    }
}

void Settling::add_newer_frames(const ReaderScope& scope, Reordering& order) const {
    std::map<Guid, std::set<std::string>> by_source;
    for (const auto& [frame, source] : frames_.sources()) {
        // The other frames have passed an earlier check.
        if (order.sent.contains(scope.reader.rule.series_of(store::unkeyed_instance, source)))
            by_source[source].insert(frame);
    }
    for (const Guid& source : order.competing)
        by_source[source].merge(scope.facts.frames_of(source));
    for (const auto& [source, frames] : by_source) {
        for (const auto& [frame, newer] :
             scope.facts.newer_frames(scope.group, source, frames, scope.reader))
            order.add_overtaken(newer);
    }
}

void Settling::rely_on(const ReaderScope& scope, const Guid& source, Arrival first, bool is_large) {
    for (auto& [writer, pair] : pairs_) {
        if (pair.traits.source != source || pair.has_ended()) continue;
        Window window =
            pair.is_active() ? pair.window() : Window{pair.asked(), Timing::endpoint_discovery};
        window.after = first - 1;
        window.is_writer_new = window.is_trusted = false;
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

void Settling::step_pair(const ReaderScope& scope, const Guid& writer, Pair& pair) {
    const WriterEvidence known = scope.evidence(writer, pair);
    const bool probes = pair.step(known, scope.timing, scope.now, doubts_);
    if (known.has_backlog && doubts_.order.competing.contains(pair.traits.source))
        add_histories_since(scope, known.first_written);
    // A silent writer with a persistence GUID is back as another endpoint.
    if (pair.answer() == Pair::Answer::none && sender_of(pair.traits.source) != nullptr)
        pair.on_end({}, doubts_);
    if (!probes) return;
    probes_.emplace_back(action::ProbeWriter{writer});
    // A writer that does not answer may be behind a failed link, together with the reader.
    if (is_beside_remote_reader(scope, pair))
        probes_.emplace_back(action::Monitor{scope.reader.data.guid.prefix, scope.now});
    gather_evidence(scope, writer, end_of(pair.window(), known));
}

void Settling::step(const ReaderScope& scope) {
    bool has_new_silence = false;
    for (auto& [writer, pair] : pairs_) {
        if (pair.is_assumed())
            assumption_ = "a short-lived writer may not have discovered the reader";
        if (pair.answer() == Pair::Answer::given && !pair.has_ended() &&
            unheard_.on_answer(writer, pair.traits.source))
            release_kept_back();
        if (pair.traits.autodisposes && !pair.has_ended() && !autodisposing_.contains(writer))
            note_autodispose(scope, pair, scope.evidence(writer, pair).heard);
        if (!pair.is_active() && pair.answer() != Pair::Answer::pending) continue;
        const bool was_pending = pair.answer() == Pair::Answer::pending;
        step_pair(scope, writer, pair);
        has_new_silence = has_new_silence || (was_pending && pair.answer() == Pair::Answer::none);
    }
    if (has_new_silence) ask_survivors(scope);
    monitor_link(scope);
    if (former_owners_.take_expired(scope.now) && scope.reader.has_replay)
        doubts_.order.may_be_rejected = true;
    check_backlogs(scope);
    drop_obsolete(scope);
}

// The reader may have had a backlog before the daemon. The histories that other writers have sent
// the reader since then may be older.
void Settling::add_histories_since(const ReaderScope& scope, MonoTime written) {
    for (const auto& [writer, pair] : pairs_) {
        const Window& window = pair.window();
        if (window.competes && pair.phase() == Pair::Phase::settled && !pair.has_ended() &&
            written < after(window.since, window.timeout) &&
            scope.evidence(writer, pair).first_written < written)
            doubts_.order.competing.insert(pair.traits.source);
    }
}

// The daemon must not overwrite what a writer on the reader's host has written in an outage. So the
// link is probed while a window can still lead to a repeat, or to a resend in a writer's place. The
// window after an outage is exempt, because on a slow link each probe would open it again.
void Settling::monitor_link(const ReaderScope& scope) {
    MonoTime until = MonoTime::min();
    bool has_writer_beside = false;
    for (const auto& [writer, pair] : pairs_) {
        if (pair.has_ended() || pair.answer() == Pair::Answer::none) continue;
        const bool is_beside = is_beside_remote_reader(scope, pair);
        has_writer_beside = has_writer_beside || is_beside;
        const bool may_stand_in =
            is_beside && pair.phase() == Pair::Phase::open &&
            (scope.reader.state == LateReader::State::monitoring || !pair.window().is_outage);
        const bool may_repeat = pair.is_active() && pair.window().may_reorder() &&
                                !pair.window().is_outage && can_compete(scope, pair.traits.source);
        if (may_stand_in || may_repeat) until = std::max(until, pair.next_deadline(scope.timing));
    }
    if (has_writer_beside && until > scope.now && !is_reader_silent())
        probes_.emplace_back(
            action::Monitor{scope.reader.data.guid.prefix,
                            std::min(until, after(scope.now, Timing::periodic_repair))});
}

// Forgets what concerns ended writers and sources without stored samples.
void Settling::drop_obsolete(const ReaderScope& scope) {
    const std::set<Guid>& authors = scope.group.authors;
    for (Doubts* const doubts : {&doubts_, &kept_back_})
        std::erase_if(doubts->lacks, [&](const auto& one) { return !authors.contains(one.first); });
    if (scope.reader.state != LateReader::State::done) return;
    if (!disposers_.empty() && is_settled()) disposers_.clear();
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
    std::erase_if(disposed_, [this](const Guid& one) { return !autodisposing_.contains(one); });
    std::erase_if(doubts_.order.competing,
                  [&](const Guid& source) { return !can_compete(scope, source); });
    std::erase_if(doubts_.order.early_writers,
                  [this](const Guid& source) { return !doubts_.order.competing.contains(source); });
}

// A sample that the daemon receives only now may have reached the reader before the daemon's own.
void Settling::check_backlogs(const ReaderScope& scope) {
    std::erase_if(unchecked_, [&](const Guid& writer) {
        if (!pairs_.contains(writer)) return true;
        const Pair& pair = pairs_.at(writer);
        const WriterEvidence known = scope.evidence(writer, pair);
        if (pair.answer() != Pair::Answer::given || pair.is_ahead(known)) return false;
        const Guid& source = pair.traits.source;
        const auto was_sent = [this](const std::string& frame) { return frames_.contains(frame); };
        if (known.first_written >= served_ ||
            (goes_by_frames(scope.group) &&
             std::ranges::none_of(scope.facts.frames_of(source), was_sent)))
            return true;
        // The backlog seems to have followed the daemon's values, and so may any that the store
        // lacks. Crash cover does not record all writers, and so risks no repeat unless the clock
        // is ahead.
        if (known.last_stamped > after(served_, clock_tolerance)) {
            if (!scope.decider().has_windows() && known.last_stamped <= scope.now) return true;
            replayed_.clear();
        }
        // The last order check has seen the earlier arrivals.
        const Arrival checked = scope.progress.arrival_at(served_);
        doubts_.order.add_overtaken(source, checked);
        doubts_.order.competing.insert(source);
        doubts_.order.summary = std::min(doubts_.order.summary, checked);
        return true;
    });
}

MonoTime Settling::next_deadline(const Timing& timing) const {
    MonoTime due = former_owners_.next_deadline();
    for (const auto& [writer, pair] : pairs_)
        due = std::min(due, pair.next_deadline(timing));
    return due;
}

bool Settling::has_open_window() const {
    return std::ranges::any_of(pairs_, [](const auto& one) {
        return one.second.is_active() && one.second.answer() != Pair::Answer::none;
    });
}

bool Settling::awaits_older_values(const std::set<Guid>& sources) const {
    return !doubts_.order.empty() || std::ranges::any_of(pairs_, [&](const auto& one) {
        const Pair& pair = one.second;
        return pair.is_active() && pair.answer() != Pair::Answer::none && pair.window().competes &&
               !pair.held().empty() && sources.size() > sources.count(pair.traits.source);
    });
}

const Pair* Settling::sender_of(const Guid& source) const {
    for (const auto& [writer, pair] : pairs_) {
        if (pair.traits.source == source && pair.answer() != Pair::Answer::none) return &pair;
    }
    return nullptr;
}

}  // namespace durability::service
