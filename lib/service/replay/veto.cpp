#include "service/replay/veto.hpp"

#include "discovery/client_marks.hpp"
#include "service/replay/late_reader.hpp"
#include "service/rules/observed_groups.hpp"

#include <algorithm>
#include <optional>

namespace durability::service {
namespace {

// The reader of a log keeps every value, also one that an observed group adds to the log.
// BY_SOURCE_TIMESTAMP is no protection: a reader forgets an instance whose writers have ended.
bool can_be_harmed(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const auto is_log = [&](const ServedGroup* group) {
        return (group == &scope.group || is_observed(scope.group)) &&
               ordering_for(*group, reader).kind == OrderingRule::Kind::log;
    };
    return !reader.is_daemon() && !discovery::ignores_older_values(reader.data) &&
           std::ranges::none_of(scope.competing_groups(), is_log);
}

// A sample that arrives soon after the gap may be another writer's backlog, so only its timestamp
// can make it the newer.
OrderedValue value_for(const ReaderScope& scope, const SampleId& last, Now until) {
    const MonoTime settled = after(until.mono, Timing::periodic_repair);
    const Arrival rank =
        scope.now < settled ? store::max_arrival : scope.progress.arrival_at(settled) + 1;
    // A timestamp just after the gap is within the clocks' tolerance, but the gap's value was
    // written some time before.
    const Timestamp written = to_timestamp(until.wall);
    const Overtaken by_later{written, to_timestamp(until.wall + 2 * clock_tolerance)};
    return {last, {rank, written, WriterClock::local, by_later}};
}

// Whether the writer may have lived through a part of the reader's last outage, on the reader's
// side of the link, and has not answered since.
bool was_cut_off_with(const WriterEnd& end, const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const Join::Absence& absence = reader.join.absence();
    if (reader.location.is_on_this_machine() ||
        !discovery::have_same_host(end.location, reader.location) ||
        (absence.is_by_age && !end.has_true_clock))
        return false;
    // A goodbye arrives when the link returns, which two probes later is known.
    const Duration margin = 2 * Timing::unreachable;
    return end.given_up >= absence.since && end.last_heard < after(absence.until, margin) &&
           (!end.has_exited || after(end.last_heard, margin) > absence.until);
}

// Until when the writer may have given the reader values that the daemon has not heard. After a
// reboot, all nodes start at about the same time as the daemon, and none has met an earlier writer.
std::optional<MonoTime> unheard_until(const WriterEnd& end, const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    if (end.is_of_earlier_boot && !reader.was_served_before()) return std::nullopt;
    if (was_cut_off_with(end, scope)) return std::max(end.last_heard, reader.join.absence().until);
    if (end.is_unheard && reader.existed_at(end.last_heard)) return end.last_heard;
    return std::nullopt;
}

std::vector<WriterEnd> silent_writers(const ReaderScope& scope) {
    std::vector<WriterEnd> ends;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            const auto pair = scope.reader.join.pairs().find(guid);
            if (pair == scope.reader.join.pairs().end() ||
                pair->second.answer() != Pair::Answer::none)
                continue;
            const WriterEvidence known = scope.evidence(guid, pair->second);
            ends.push_back({.source = writer.source,
                            .location = writer.location,
                            .last_heard = std::max(known.heard, group->opened),
                            .given_up = after(pair->second.asked(), Timing::round_trip),
                            .is_unheard = known.is_unheard && !group->is_outranked(writer),
                            .has_true_clock = writer.clock != WriterClock::not_ahead});
        }
    }
    return ends;
}

// Whether the LIFESPAN of all samples that the live writer has delivered has ended.
bool has_only_expired(const ReaderScope& scope, const Guid& guid) {
    return std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
        const auto found = group->writers.find(guid);
        if (found == group->writers.end()) return false;
        const SourceWriter& writer = found->second;
        const MonoTime written = std::max({writer.last_stamped,
                                           writer.first_samples.last_arrived(),
                                           writer.appeared,
                                           group->opened});
        return after(written, to_duration(writer.data.qos.lifespan)) < scope.now;
    });
}

}  // namespace

std::vector<OrderedValue> seen_gaps_of(const ReaderScope& scope) {
    std::vector<OrderedValue> values;
    if (!can_be_harmed(scope)) return values;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const Gap& gap : group->gaps.all()) {
            if (scope.reader.existed_at(gap.noticed.mono) &&
                discovery::could_discover(gap.location, scope.reader.location))
                values.push_back(value_for(scope, gap.last, gap.noticed));
        }
    }
    return values;
}

// Crash cover has its own rules for a publisher whose end the daemon has not seen.
std::vector<OrderedValue> gaps_of(const ReaderScope& scope, WallTime now) {
    std::vector<OrderedValue> values = seen_gaps_of(scope);
    if (!can_be_harmed(scope) || !scope.has_windows()) return values;
    std::vector<WriterEnd> ends = silent_writers(scope);
    std::ranges::copy(scope.facts.writer_ends(scope.reader), std::back_inserter(ends));
    for (const WriterEnd& end : ends) {
        const std::optional<MonoTime> until = unheard_until(end, scope);
        if (!until) continue;
        // A program may return under its persistence GUID, so the gap has no place in its numbers.
        const Guid source = scope.reader.rule.is_per_writer ? end.source : Guid{};
        values.push_back(
            value_for(scope, {source, max_sequence_number}, {*until, now - (scope.now - *until)}));
    }
    return values;
}

// Parts do not replace each other. An owner wins whatever its timestamps, and so does the live
// publisher of a kept map.
bool doubts_arrivals(const ReaderScope& scope) {
    const OrderingRule& rule = scope.reader.rule;
    return can_be_harmed(scope) && !rule.is_per_writer && !rule.live_overrides &&
           scope.group.meta.key.ownership == OwnershipKind::shared;
}

std::vector<Guid> evictable_sources(const ReaderScope& scope) {
    std::vector<Guid> sources;
    if (scope.reader.rule.is_per_writer) return sources;
    for (const auto& [writer, pair] : scope.reader.join.pairs()) {
        // The reader has the values from the writer's history, or from the time since their match.
        const bool has_values = (pair.traits.serves_history && !pair.held().empty()) ||
                                (scope.reader.has_decided && pair.held().last.value > 0);
        if (has_values && !pair.has_ended() && !scope.group.writers.contains(writer) &&
            !has_only_expired(scope, writer))
            sources.push_back(pair.traits.source);
    }
    // The reader also keeps what a writer has sent before its end.
    for (const ServedGroup* group : scope.competing_groups()) {
        if (group == &scope.group) continue;
        for (const Guid& source : group->authors) {
            const WriterState state = scope.facts.writer_state(*group, source, scope.reader);
            if (state.has_ended && state.is_heard && !state.is_foreign) sources.push_back(source);
        }
    }
    return sources;
}

}  // namespace durability::service
