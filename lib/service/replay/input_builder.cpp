#include "service/replay/input_builder.hpp"

#include "discovery/peer_facts.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/veto.hpp"
#include "service/replay/writer_history.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// The writers of the group's stored samples.
void add_writers(const ReaderScope& scope, const ServedGroup& group, RoundInput& input) {
    for (const Guid& source : group.authors) {
        if (&group != &scope.group && scope.group.authors.contains(source))
            input.moved.insert(source);
        WriterState state = scope.facts.writer_state(group, source, scope.reader);
        if (state.last_heard != MonoTime::min())
            state.live_through = scope.progress.arrival_at(state.last_heard);
        input.reader.has_other_input = input.reader.has_other_input || state.is_heard;
        input.writers[source] = state;
    }
}

// What the group's contract and limits have kept out of the store.
void add_limits(const ServedGroup& group, StoreGaps& gaps) {
    gaps.evicts = gaps.evicts || group.meta.contract.history == ContractHistory::keep_last;
    for (const auto& [source, last] : group.oversized) {
        if (group.lacks_newest && group.has_writer_of(source))
            gaps.unstored.push_back({source, last});
    }
}

// Which numbers of its range a keyed writer may no longer hold. `own` is null for a writer of
// another group, or an ended one.
void add_holes(const ReaderScope& scope,
               const SourceWriter* own,
               const Pair& pair,
               const WriterEvidence& evidence,
               RoundInput& input) {
    const Guid& source = pair.traits.source;
    const bool may_have_holes = scope.group.meta.key.keyed && !input.rule.drops_older();
    // The depth of a writer that has ended since its answer is no longer known.
    if (own == nullptr && may_have_holes && scope.group.authors.contains(source))
        input.sparse_writers.try_emplace(source, WriterDepth{}, SequenceRange{});
    if (own == nullptr) return;
    std::optional<WriterDepth> depth = depth_of(own->data);
    // A KEEP_ALL writer drops only what it unregisters.
    if (!depth && input.reader.doubts.lacks.contains(source)) depth = {SIZE_MAX, true};
    // The samples that are still on their way are no holes in the store.
    SequenceRange received = pair.held();
    if (pair.is_ahead(evidence)) received.last = evidence.received;
    if (depth && may_have_holes)
        input.sparse_writers.insert_or_assign(source, HeldSamples(*depth, received));
}

// What a live writer sends by itself, by its answer to the round's probe.
void add_share(const ReaderScope& scope, const Guid& guid, const Pair& pair, RoundInput& input) {
    const Guid& source = pair.traits.source;
    const auto found = scope.group.writers.find(guid);
    const SourceWriter* const own = found == scope.group.writers.end() ? nullptr : &found->second;
    const WriterEvidence evidence = scope.evidence(guid, pair);
    WriterShare& share = input.shares[source];
    share.held = pair.held();
    share.outranks_daemon = own != nullptr && own->data.qos.ownership == OwnershipKind::exclusive &&
                            own->data.qos.ownership_strength > 0;
    // The stored numbers of a persistence GUID that holds nothing may be those of an earlier run.
    if (pair.answer() == Pair::Answer::given && !pair.has_ended() &&
        (source == guid || !pair.held().empty()))
        share.fence = pair.held().last;
    // A publisher that was taken for ended has lost its map in the store, and has returned with it.
    const bool has_purged_map = input.rule.is_one_map && own != nullptr && !pair.held().empty() &&
                                !scope.group.authors.contains(source);
    if ((pair.is_ahead(evidence) || has_purged_map) &&
        (own == nullptr || !scope.group.is_outranked(*own)))
        input.gaps.unstored.push_back({source, pair.held().last});
    if (input.is_cover) {
        share.history = {SequenceNumber{1}, max_sequence_number};
        share.is_sent = true;
        // A needless repeat could follow a newer value that crash cover does not record.
        if (own != nullptr &&
            std::min(own->appeared, own->first_written) > scope.reader.join.served())
            share.fence = {};
    } else if (pair.traits.serves_history) {
        share.history = {pair.held().first, std::max(pair.held().last, evidence.received)};
        share.is_sent = pair.has_served();
        share.operations_understood =
            discovery::understands_operations(scope.reader.data.vendor, pair.traits.vendor);
    } else {
        return;
    }
    add_holes(scope, own, pair, evidence, input);
    if (own == nullptr) return;
    for (const auto& [origin, numbers] : own->relayed.within(share.history))
        input.shares[origin].relayed.push_back({numbers, source});
}

// What the probes have shown.
void add_answers(const ReaderScope& scope, RoundInput& input) {
    const Join& join = scope.reader.join;
    for (const auto& [guid, pair] : join.pairs()) {
        const Guid& source = pair.traits.source;
        const bool is_silent = pair.answer() == Pair::Answer::none;
        if (!is_silent) add_share(scope, guid, pair, input);
        // An outage has delayed the first round. Crash cover still relies on the earlier answer.
        if (is_silent && input.is_cover && !scope.reader.has_decided && !pair.held().empty())
            input.shares[source] = {.history = {SequenceNumber{1}, pair.held().last},
                                    .is_sent = true};
        // Crash cover needs a crash. Requested durability also serves for a silent writer.
        if (!input.is_cover && join.sender_of(source) == nullptr)
            input.writers[source].is_live = false;
        // Of two live publishers that are probed together, either can answer first.
        if (!is_silent && !pair.has_ended() && input.writer(source).is_live)
            input.writers[source].is_outlived = false;
    }
}

// What the windows have shown.
void add_windows(const ReaderScope& scope, RoundInput& input) {
    for (const auto& [source, lack] : input.reader.doubts.lacks) {
        if (lack.may_have_holes && scope.group.meta.key.keyed)
            input.sparse_writers.try_emplace(source, WriterDepth{}, SequenceRange{});
    }
    for (const auto& [source, after] : scope.reader.join.autodisposing()) {
        if (input.writers.contains(source)) input.writers.at(source).disposed_after = after;
    }
}

// In its first round, a reader may get older values from another group of the topic too.
bool may_get_older_values(const ReaderScope& scope, const RoundInput& input) {
    const auto sends_older = [&](const ServedGroup* group) {
        return !ordering_for(*group, scope.reader).drops_older();
    };
    return !input.rule.drops_older() ||
           (!input.is_resend_only && std::ranges::any_of(scope.competing_groups(), sends_older));
}

StoreGaps gaps_for(const ReaderScope& scope, WallTime now) {
    const LateReader& reader = scope.reader;
    StoreGaps gaps{.values = gaps_of(scope, now)};
    std::ranges::copy(reader.request.gaps_at_siblings, std::back_inserter(gaps.values));
    if (reader.rule.is_one_map) gaps.last_map = scope.group.last_written_in_run;
    if (scope.has_windows()) {
        gaps.has_unrecorded_writer =
            newest_value_wins(scope.group) && scope.facts.has_unseen_writer(reader, false);
        gaps.evictable = evictable_sources(scope);
        gaps.doubts_arrivals = doubts_arrivals(scope);
    } else if (scope.group.policy.is_cover()) {
        // An unrecorded writer makes all sources WriterState::is_withheld. But a new node may have
        // given the reader a value, and ended before it has named its writer. That risk is not
        // taken on a topic that may be a command.
        gaps.has_unrecorded_writer = scope.group.policy.is_for_local_readers() &&
                                     !reader.request.is_resend_only &&
                                     scope.facts.may_have_unnamed_writer(reader);
    }
    return gaps;
}

// A reader that asks lacks whatever it has neither acknowledged nor named, and no sample can harm
// it. Crash cover still serves only for a crashed writer.
void add_request(const ReaderScope& scope, RoundInput& input) {
    const LateReader& reader = scope.reader;
    input.is_requested = reader.has_request(RequestProgress::Phase::in_round) && !input.is_cover;
    if (!input.is_requested && !reader.is_daemon()) return;
    input.reader.missing = {};
    input.reader.released.clear();
    input.reader.doubts.lacks.clear();
    if (!input.is_requested || !reader.asked) return;
    input.reader.missing.add(ArrivalRange{1, store::max_arrival - 1});
    input.reader.held = reader.asked->request.held;
    input.may_know_disposes =
        reader.is_daemon() && scope.group.meta.key.keyed && !input.reader.held.ranges.empty();
    input.is_resend_only = false;
    input.gaps = {.evicts = input.gaps.evicts};
    for (auto& [source, share] : input.shares) {
        share.history = {};
        share.relayed.clear();
        // No window opens for a history that the daemon sends itself.
        share.is_sent =
            share.is_sent || scope.now >= after(reader.appeared, Timing::periodic_repair);
    }
    if (reader.is_daemon() || scope.group.meta.key.ownership != OwnershipKind::exclusive) return;
    // The reader has later values from their writers. A fetch from a dead daemon delays storage.
    const MonoTime discovered = after(reader.present_since, 2 * Timing::unreachable);
    if (reader.asked->contested && reader.asked->contested->empty()) return;
    input.reader.contested = reader.asked->contested.value_or(ArrivalSet{});
    input.reader.contestable_through =
        scope.now < discovered ? store::max_arrival : scope.progress.arrival_at(discovered);
}

}  // namespace

RoundInput build_round_input(const ReaderScope& scope,
                             const Progress& progress,
                             std::uint64_t samples_taken,
                             WallTime now) {
    const LateReader& reader = scope.reader;
    const std::vector<const ServedGroup*> groups = scope.competing_groups();
    RoundInput input{.rule = reader.rule,
                     .reader = {.missing = progress.missing,
                                .acknowledged = progress.acknowledged,
                                .released = reader.request.released,
                                .doubts = reader.join.round_doubts(),
                                .has_other_input = reader.has_decided ||
                                                   reader.was_served_before() || groups.size() > 1,
                                .receipts = reader.join.receipts(),
                                .held = progress.left_to_writers},
                     .gaps = gaps_for(scope, now),
                     .backlog = scope.progress.backlog(),
                     .samples_taken = samples_taken,
                     .is_cover = scope.group.policy.is_cover(),
                     .is_resend_only = reader.request.is_resend_only,
                     .has_other_groups = groups.size() > 1};
    input.rule.spares_sibling = reader.request.spares_sibling;
    input.reader.created = now - (scope.now - reader.created);
    input.reader.has_outlived_writer = reader.join.has_outlived_writer();
    input.reader.is_filtered_table = reader.is_filtered_table();
    // Another daemon may have served the reader, in this one's place or before its start.
    input.reader.may_have_any = reader.left_to != unknown_prefix ||
                                reader.created_before != MonoTime::min() ||
                                reader.request.reaches_older_sibling;
    for (const ServedGroup* group : groups) {
        if (group != &scope.group) add_writers(scope, *group, input);
        add_limits(*group, input.gaps);
    }
    // The round's own group comes last, so that it describes a source that has moved.
    add_writers(scope, scope.group, input);
    add_answers(scope, input);
    add_windows(scope, input);
    add_request(scope, input);
    input.ends_with_newest = may_get_older_values(scope, input) && reader.needs_repeats() &&
                             input.reader.has_other_input;
    return input;
}

}  // namespace durability::service
