#include "service/replay/input_builder.hpp"

#include "discovery/client_marks.hpp"
#include "service/replay/decider.hpp"
#include "service/replay/late_reader.hpp"
#include "service/replay/writer_history.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// The writers that have ended, or are silent, and may have unrecorded samples, each with the latest
// time of such a sample. That time also covers the backlogs of writers that were discovered with
// it.
std::map<Guid, MonoTime> unheard_ends(const ReaderScope& scope) {
    if (!scope.decider().has_windows()) return {};
    std::map<Guid, MonoTime> ends = scope.reader.settling.unheard().ended();
    for (const auto& [writer, link_returned] : scope.facts.unseen_returns(scope.reader))
        ends[writer] = link_returned;
    for (const auto& [writer, pair] : scope.reader.settling.pairs()) {
        if (pair.answer() != Pair::Answer::none) continue;
        const WriterEvidence known = scope.evidence(writer, pair);
        if (known.is_unheard) ends.emplace(writer, known.heard);
    }
    std::erase_if(ends, [](const auto& end) { return end.second == MonoTime::min(); });
    for (auto& [writer, heard] : ends)
        heard = after(heard, Timing::endpoint_discovery);
    return ends;
}

// A writer that has ended unheard, or has not answered since the reader's outage, may have replaced
// its own values.
void mark_unheard(const std::map<Guid, MonoTime>& ends,
                  const std::map<Guid, MonoTime>& unanswered,
                  MonoTime until,
                  RoundInput& input) {
    for (auto& writer : input.writers) {
        WriterState& state = writer.second;
        const auto is_in = [&](const std::map<Guid, MonoTime>& writers) {
            return writers.contains(writer.first) || writers.contains(state.endpoint);
        };
        if (is_in(ends) || is_in(unanswered)) state.ended_unseen = until;
        if (is_in(unanswered)) state.was_beside_reader = true;
    }
}

// Which values a writer may have replaced at the reader, in an outage that it has not outlived.
void add_unheard(const ReaderScope& scope, WallTime now, RoundInput& input) {
    const LateReader& reader = scope.reader;
    const bool is_keep_last = scope.group.meta.contract.history == ContractHistory::keep_last;
    // A log's samples are sent in any case, and so are the repeats that they need.
    const Doubts& doubts = input.reader.doubts;
    const bool only_repeats = reader.rule.kind != OrderingRule::Kind::log && input.is_resend_only &&
                              doubts.lacks.empty() && !doubts.order.follows_replay();
    if (has_frames(scope.group) || discovery::ignores_older_values(reader.data) ||
        !(is_keep_last || reader.rule.drops_older() || only_repeats) || supplements_log(scope))
        return;
    Unheard unheard{unheard_ends(scope), reader.settling.unheard().link_returned()};
    const Unheard& at_siblings = reader.request.unheard_at_siblings;
    unheard.add(at_siblings);
    auto& [ends, link_returned] = unheard;
    std::optional<MonoTime> until;
    for (const auto& [writer, end] : ends)
        until = std::max(until, std::optional(end));
    bool was_cut_off = reader.settling.unheard().has_cut_off_writer() ||
                       at_siblings.link_returned != MonoTime::min();
    for (const auto& [source, state] : input.writers) {
        if (!reader.settling.has_record()) break;
        until = std::max(until, state.ended_unseen);
        if (!state.was_beside_reader || !reader.was_cut_off) continue;
        link_returned = std::max(link_returned, reader.appeared);
        was_cut_off = true;
    }
    // A writer beside the reader may have written until the link returned. The backlogs that arrive
    // just afterwards are no newer.
    if (link_returned != MonoTime::min()) {
        until = std::max(until, std::optional(after(link_returned, Timing::periodic_repair)));
        // Otherwise the outage is the daemon's downtime, which has ended with the reader's match.
        input.gaps.is_behind_link =
            was_cut_off && (reader.was_cut_off || link_returned > reader.appeared);
    }
    if (!until) return;
    input.reader.left_at = reader.request.left_at;
    input.reader.was_served_in_last_run =
        reader.entry == LateReader::Entry::stayed && !reader.request.was_never_served;
    input.gaps.concerns_sibling = !at_siblings.empty();
    // A first history would also reach the older sibling.
    input.gaps.was_matched = reader.settling.unheard().has_writer_of_last_run() ||
                             (reader.request.reaches_older_sibling && input.gaps.concerns_sibling);
    input.gaps.unheard_after = std::max(scope.progress.arrival_at(*until), input.backlog.last);
    input.gaps.unheard_until = now - (scope.now - std::max(*until, scope.group.opened));
    const auto& unanswered = reader.settling.unheard().unanswered();
    mark_unheard(ends, unanswered, *until, input);
    const auto was_beside = [](const auto& entry) { return entry.second.was_beside_reader; };
    input.reader.has_only_first_history = reader.request.was_never_served && !reader.has_decided &&
                                          unanswered.empty() &&
                                          std::ranges::none_of(input.writers, was_beside);
}

// The writers of the group's stored samples.
void add_writers(const ReaderScope& scope, const ServedGroup& group, RoundInput& input) {
    const LateReader& reader = scope.reader;
    for (const Guid& source : group.authors) {
        if (&group != &scope.group && scope.group.authors.contains(source))
            input.moved.insert(source);
        WriterState state = scope.facts.writer_state(group, source, reader);
        if (state.last_heard != MonoTime::min())
            state.live_through = scope.progress.arrival_at(state.last_heard);
        if (state.is_heard) {
            const bool has_heard_all = state.heard_after == 0 ||
                                       reader.entry == LateReader::Entry::returned ||
                                       (state.has_ended && may_keep_history(group, source));
            // Any writer sends a new reader the samples that the daemon has not acknowledged yet.
            const MonoTime since = reader.present_since - Timing::first_acknowledgement;
            state.heard_after = has_heard_all ? 0 : scope.progress.arrival_at(since);
            input.reader.has_other_input = true;
        }
        // Another daemon may have served the reader, in this one's place or before its start.
        const bool may_be_served =
            reader.left_to != unknown_prefix || reader.created_before != MonoTime::min();
        if ((may_be_served || reader.request.reaches_older_sibling) && input.rule.drops_older()) {
            state.heard_after = 0;
            input.reader.has_other_input = true;
        }
        state.had_window =
            reader.entry == LateReader::Entry::returned && reader.settling.may_be_unsettled(source);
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
    if (!scope.decider().expect_history(scope, {pair, evidence, own}, share)) return;
    const bool may_have_holes = scope.group.meta.key.keyed && !input.rule.drops_older();
    // The depth of a writer that has ended since its answer is no longer known.
    if (own == nullptr && may_have_holes && scope.group.authors.contains(source))
        input.sparse_writers.try_emplace(source, WriterDepth{}, SequenceRange{});
    if (own == nullptr) return;

    for (const auto& [origin, numbers] : own->relayed.within(share.history))
        input.shares[origin].relayed.push_back({numbers, source});
    std::optional<WriterDepth> depth = depth_of(own->data);
    // A KEEP_ALL writer drops only what it unregisters.
    if (!depth && input.reader.doubts.lacks.contains(source)) depth = {SIZE_MAX, true};
    // The samples that are still on their way are no holes in the store.
    SequenceRange received = pair.held();
    if (pair.is_ahead(evidence)) received.last = evidence.received;
    if (depth && may_have_holes)
        input.sparse_writers.insert_or_assign(source, HeldSamples(*depth, received));
}

// What the probes have shown.
void add_answers(const ReaderScope& scope, RoundInput& input) {
    const Settling& settling = scope.reader.settling;
    for (const auto& [guid, pair] : settling.pairs()) {
        const Guid& source = pair.traits.source;
        const bool is_silent = pair.answer() == Pair::Answer::none;
        if (!is_silent) add_share(scope, guid, pair, input);
        // An outage has delayed the first round. Crash cover still relies on the earlier answer.
        if (is_silent && input.is_cover && !scope.reader.has_decided && !pair.held().empty())
            input.shares[source] = {.history = {SequenceNumber{1}, pair.held().last},
                                    .is_sent = true};
        // Crash cover needs a crash. Requested durability also serves for a silent writer.
        if (!input.is_cover && settling.sender_of(source) == nullptr)
            input.writers[source].is_live = false;
        // Of two live publishers that are probed together, either can answer first.
        if (!is_silent && !pair.has_ended() && input.writer(source).is_live)
            input.writers[source].is_outlived = false;
        // The writer may have sent what it held, although the daemon does not count on that.
        const bool has_met = pair.traits.serves_history && input.writer(source).is_heard;
        if ((is_silent && has_met) ||
            (!pair.held().empty() && (is_silent || !may_keep_history(scope.group, source))))
            input.writers[source].heard_after = 0;
    }
}

// What the settling windows have shown.
void add_windows(const ReaderScope& scope, RoundInput& input) {
    for (const auto& [source, lack] : input.reader.doubts.lacks) {
        if (lack.may_have_holes && scope.group.meta.key.keyed)
            input.sparse_writers.try_emplace(source, WriterDepth{}, SequenceRange{});
    }
    for (const auto& [source, after] : scope.reader.settling.autodisposing()) {
        if (input.writers.contains(source)) input.writers.at(source).disposed_after = after;
    }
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

Unheard unheard_writers_of(const ReaderScope& scope) {
    const LateReader& reader = scope.reader;
    Unheard unheard{unheard_ends(scope), reader.settling.unheard().link_returned()};
    if (!reader.settling.has_record()) return unheard;
    for (const ServedGroup* group : scope.competing_groups()) {
        for (const Guid& source : group->authors) {
            const WriterState state = scope.facts.writer_state(*group, source, reader);
            if (state.ended_unseen) unheard.add({{{source, *state.ended_unseen}}});
            if (state.was_beside_reader && reader.was_cut_off) unheard.add({{}, reader.appeared});
        }
    }
    return unheard;
}

RoundInput build_round_input(const ReaderScope& scope,
                             const Covered& progress,
                             std::uint64_t samples_taken,
                             WallTime now) {
    const LateReader& reader = scope.reader;
    const std::vector<const ServedGroup*> groups = scope.competing_groups();
    RoundInput input{.rule = reader.rule,
                     .reader = {.missing = progress.missing,
                                .acknowledged = progress.acknowledged,
                                .released = reader.request.released,
                                .doubts = reader.settling.round_doubts(),
                                .has_other_input = reader.has_decided ||
                                                   reader.was_served_before() || groups.size() > 1,
                                .receipts = reader.settling.receipts(),
                                .held = progress.left_to_writers},
                     .gaps = scope.decider().gaps(scope),
                     .backlog = scope.progress.backlog(),
                     .samples_taken = samples_taken,
                     .is_cover = scope.group.policy.is_cover(),
                     .is_resend_only = reader.request.is_resend_only,
                     .repeats_at_once = reader.request.repeats_at_once};
    input.rule.spares_sibling = reader.request.spares_sibling;
    if (input.rule.is_one_map) input.gaps.last_map = scope.group.last_written_in_run;
    std::ranges::copy(reader.request.missed_at_siblings, std::back_inserter(input.gaps.missed));
    std::ranges::copy(unreceived_values(scope, now), std::back_inserter(input.gaps.missed));
    for (const ServedGroup* group : groups) {
        if (group != &scope.group) add_writers(scope, *group, input);
        add_limits(*group, input.gaps);
    }
    // The round's own group comes last, so that it describes a source that has moved.
    add_writers(scope, scope.group, input);
    add_answers(scope, input);
    add_windows(scope, input);
    add_unheard(scope, now, input);
    add_request(scope, input);
    return input;
}

}  // namespace durability::service
