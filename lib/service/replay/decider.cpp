#include "service/replay/decider.hpp"

#include "discovery/peer_facts.hpp"
#include "service/replay/late_reader.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

OrderingRule ordering_by_qos(const ServedGroup& group, const discovery::EndpointData& reader) {
    using Kind = OrderingRule::Kind;
    const bool is_keep_last = group.meta.contract.history == ContractHistory::keep_last;
    OrderingRule rule;
    rule.is_per_writer = has_frames(group) || has_parts(group);
    rule.by_source_timestamp =
        reader.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    // A reader that announces no history counts as KEEP_LAST, of an unknown depth.
    const History& history = reader.qos.history;
    if (is_keep_last || history.kind == HistoryKind::keep_last) rule.kind = Kind::log_to_newest;
    const bool keeps_latest_arrival = history == History{HistoryKind::keep_last, 1} &&
                                      !rule.by_source_timestamp &&
                                      discovery::peer_facts(reader.vendor).announces_depth;
    if (!is_history(group) || (keeps_latest_arrival && (is_keep_last || !rule.is_per_writer)))
        rule.kind = Kind::newest_only;
    return rule;
}

// The history by the writer's HEARTBEAT, and what the writer has written since.
bool expect_announced(const LateReader& reader,
                      const Decider::LiveWriter& writer,
                      WriterShare& share) {
    const Pair& pair = writer.pair;
    if (!pair.traits.serves_history) return false;
    share.history = {pair.held().first, std::max(pair.held().last, writer.evidence.received)};
    share.is_sent = pair.has_served();
    share.operations_understood =
        discovery::understands_operations(reader.data.vendor, pair.traits.vendor);
    return true;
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

std::vector<Guid> evictable_sources(const ReaderScope& scope) {
    std::vector<Guid> sources;
    if (scope.reader.rule.is_per_writer) return sources;
    for (const auto& [writer, pair] : scope.reader.settling.pairs()) {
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

// Adds the value that stands for the missed samples, if the reader may have them.
void add_missed(const ReaderScope& scope,
                const MissedSamples::Entry& missed,
                std::vector<OrderedValue>& values) {
    const auto& [last, noticed, location] = missed;
    const LateReader& reader = scope.reader;
    if (!discovery::could_discover(location, reader.location) ||
        reader.overwritable_since() > noticed.mono || supplements_log(scope))
        return;
    // A sample that arrives soon after may be another writer's backlog, so only its timestamp can
    // make it the newer.
    const MonoTime settled = after(noticed.mono, Timing::periodic_repair);
    const Arrival rank =
        scope.now < settled ? store::max_arrival : scope.progress.arrival_at(settled) + 1;
    // A timestamp just after the notice is within the clocks' tolerance, but the missed sample was
    // written some time before that notice.
    const Timestamp written = to_timestamp(noticed.wall);
    const Overtaken by_later{written, to_timestamp(noticed.wall + 2 * clock_tolerance)};
    values.push_back({last, {rank, written, WriterClock::local, by_later}});
}

// See StoreGaps::is_missed_beside_reader.
bool is_missed_beside_reader(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    const auto is_beside = [&](const MissedSamples::Entry& missed) {
        return missed.location.host == reader.location.host &&
               reader.overwritable_since() <= missed.noticed.mono;
    };
    return !reader.location.is_on_this_machine() &&
           std::ranges::any_of(scope.competing_groups(), [&](const ServedGroup* group) {
               return std::ranges::any_of(group->missed.all(), is_beside);
           });
}

class DurabilityDecider final : public Decider {
    OrderingRule ordering(const ServedGroup& group, const LateReader& reader) const override {
        OrderingRule rule = ordering_by_qos(group, reader.data);
        rule.live_overrides = rule.is_one_map = is_kept_map(group);
        return rule;
    }
    bool has_windows() const override { return true; }
    std::optional<Outage> outage(const Reachability::Answer& answer) const override {
        if (answer.silence == Reachability::Silence::none) return std::nullopt;
        return Outage{answer.silent_since.value() - Timing::round_trip, answer.silence};
    }
    Duration repair_time() const override { return Timing::periodic_repair; }
    bool expect_history(const ReaderScope& scope,
                        const LiveWriter& writer,
                        WriterShare& share) const override {
        return expect_announced(scope.reader, writer, share);
    }
    StoreGaps gaps(const ReaderScope& scope) const override {
        return {.missed = missed_values(scope),
                .is_missed_beside_reader = is_missed_beside_reader(scope),
                .has_unrecorded_writer = newest_value_wins(scope.group) &&
                                         scope.facts.has_unseen_writer(scope.reader, false),
                .evictable = evictable_sources(scope)};
    }
};

class CoverDecider final : public Decider {
    OrderingRule ordering(const ServedGroup& group, const LateReader& reader) const override {
        OrderingRule rule = ordering_by_qos(group, reader.data);
        rule.live_overrides = true;
        return rule;
    }
    bool has_windows() const override { return false; }
    std::optional<Outage> outage(const Reachability::Answer& answer) const override {
        if (answer.silence != Reachability::Silence::unreachable) return std::nullopt;
        // The link may have returned at any time after the last lost probe.
        return Outage{.since = answer.silent_since.value(), .until = answer.silent_until};
    }
    // A writer that answers once after the outage is trusted to repair it.
    Duration repair_time() const override { return {}; }
    bool expect_history(const ReaderScope& scope,
                        const LiveWriter& writer,
                        WriterShare& share) const override {
        share.history = {SequenceNumber{1}, max_sequence_number};
        share.is_sent = true;
        // A needless repeat could follow a newer value that crash cover does not record.
        if (writer.own != nullptr && scope.reader.settling.is_after_replay(*writer.own))
            share.fence = {};
        return true;
    }
    // An unrecorded writer needs no entry, because it makes all sources WriterState::is_withheld.
    // But a new node may have given the reader a value, and ended before it has named its writer.
    // That risk is not taken on a topic that may be a command.
    StoreGaps gaps(const ReaderScope& scope) const override {
        const LateReader& reader = scope.reader;
        return {.missed = missed_values(scope),
                .has_unrecorded_writer = scope.group.policy.is_for_local_readers() &&
                                         !reader.request.is_resend_only &&
                                         scope.facts.may_have_unnamed_writer(reader)};
    }
};

class CopyDecider final : public Decider {
    OrderingRule ordering(const ServedGroup& group, const LateReader& reader) const override {
        OrderingRule rule = ordering_by_qos(group, reader.data);
        rule.is_for_daemon = true;
        return rule;
    }
    // The other daemon discovers a writer as soon as this one does.
    bool has_windows() const override { return false; }
    // Duplicates do no harm, so a single lost probe counts.
    std::optional<Outage> outage(const Reachability::Answer& answer) const override {
        if (!answer.silent_since) return std::nullopt;
        return Outage{*answer.silent_since};
    }
    Duration repair_time() const override { return Timing::periodic_repair; }
    bool expect_history(const ReaderScope& scope,
                        const LiveWriter& writer,
                        WriterShare& share) const override {
        return expect_announced(scope.reader, writer, share);
    }
    StoreGaps gaps(const ReaderScope& /*scope*/) const override { return {}; }
};

}  // namespace

const Decider& decider_for(const ServedGroup& group, const LateReader& reader) {
    static constexpr DurabilityDecider requested;
    static constexpr CoverDecider cover;
    static constexpr CopyDecider copy;
    if (group.policy.is_cover()) return cover;
    if (reader.is_daemon()) return copy;
    return requested;
}

const Decider& ReaderScope::decider() const {
    return decider_for(group, reader);
}

std::vector<OrderedValue> missed_values(const ReaderScope& scope) {
    std::vector<OrderedValue> values;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const MissedSamples::Entry& missed : group->missed.all())
            add_missed(scope, missed, values);
    }
    return values;
}

std::vector<OrderedValue> unreceived_values(const ReaderScope& scope, WallTime now) {
    std::vector<OrderedValue> values;
    if (!scope.decider().has_windows()) return values;
    const std::map<Guid, Pair>& pairs = scope.reader.settling.pairs();
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const auto& [guid, writer] : group->writers) {
            const auto pair = pairs.find(guid);
            if (pair == pairs.end() || pair->second.answer() != Pair::Answer::none) continue;
            const WriterEvidence known = scope.evidence(guid, pair->second);
            if (known.unreceived.value == 0 || known.heard == MonoTime::min() ||
                group->is_outranked(writer))
                continue;
            const Now heard{known.heard, now - (scope.now - known.heard)};
            add_missed(scope, {{writer.source, known.unreceived}, heard, writer.location}, values);
        }
    }
    return values;
}

bool supplements_log(const ReaderScope& scope) {
    const auto is_log = [&](const ServedGroup* group) {
        return scope.decider().ordering(*group, scope.reader).kind == OrderingRule::Kind::log;
    };
    return is_observed(scope.group) && std::ranges::any_of(scope.competing_groups(), is_log);
}

bool newest_value_wins(const ServedGroup& group) {
    return group.policy.is_cover() ||
           (group.meta.contract.history == ContractHistory::keep_last && !has_parts(group));
}

bool goes_by_frames(const ServedGroup& group) {
    return has_frames(group) && newest_value_wins(group);
}

}  // namespace durability::service
