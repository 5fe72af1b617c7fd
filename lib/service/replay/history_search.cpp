#include "service/replay/history_search.hpp"

#include "discovery/peer_facts.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Small enough for the allocator to reuse the same memory for every page.
constexpr std::size_t entries_per_page = 2'000;
// Bounds the time for which one page occupies the store thread.
constexpr std::uint32_t samples_per_run = 128;

ArrivalRange span_of(ArrivalRange one, ArrivalRange other) {
    return {std::min(one.first, other.first), std::max(one.last, other.last)};
}

// The arrivals that the claim may concern.
ArrivalRange range_of(const Claim& claim, Arrival first_dropped) {
    ArrivalRange range{store::max_arrival, 0};
    for (const ArrivalRange& missing : claim.missing)
        range = span_of(range, missing);
    for (const auto* marks : {&claim.doubted, &claim.released}) {
        for (const auto& [source, last] : *marks)
            range = span_of(range, {last + 1, store::max_arrival});
    }
    if (!claim.dropped.empty()) range = span_of(range, {first_dropped, store::max_arrival});
    for (const auto& risks : claim.risks)
        range = span_of(range, {risks->from, store::max_arrival});
    return range;
}

}  // namespace

bool newest_value_wins(const ServedGroup& group) {
    return group.policy.defers_to_live_writers ||
           (group.meta.contract.history == ContractHistory::keep_last && !has_parts(group));
}

bool goes_by_frames(const ServedGroup& group) {
    return has_frames(group) && newest_value_wins(group);
}

OrderingRule ordering_rule(const ServedGroup& group, const LateReader& reader) {
    using Kind = OrderingRule::Kind;
    const Contract& contract = group.meta.contract;
    OrderingRule rule;
    rule.live_overrides = group.policy.defers_to_live_writers;
    rule.is_per_writer = has_frames(group) || has_parts(group);
    rule.by_source_timestamp =
        reader.data.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    rule.is_for_daemon = reader.is_daemon();
    // A reader that announces no history, as those of Fast DDS, has the default of KEEP_LAST.
    if (reader.data.qos.history.kind == HistoryKind::keep_last) rule.kind = Kind::log_to_newest;
    if (contract.history == ContractHistory::keep_last || rule.live_overrides ||
        is_observed(group) || (reader.keeps_latest_arrival() && !rule.is_per_writer))
        rule.kind = Kind::newest_only;
    return rule;
}

// For late readers a Cyclone DDS writer keeps the history of its DURABILITY_SERVICE.
std::optional<WriterDepth> depth_of(const discovery::EndpointData& writer) {
    const bool is_cyclone = writer.vendor == vendor::eclipse;
    const History history =
        is_cyclone && writer.qos.durability == DurabilityKind::transient_local
            ? writer.qos.durability_service.value_or(DurabilityServiceQos{}).history
            : writer.qos.history;
    if (history.kind == HistoryKind::keep_all) return std::nullopt;
    return WriterDepth{static_cast<std::size_t>(std::max(history.depth, 1)), is_cyclone};
}

bool is_ahead(const Handover::LiveRange& range, const WriterEvidence& evidence) {
    return evidence.held && !range.held.empty() && evidence.received < range.held.last;
}

void HistorySearch::add(LateReader& reader, const DeliveryFacts& facts, Arrival first_dropped) {
    Claim& claim = reader.claim;
    const std::vector<const ServedGroup*> rivals = facts.rivals(*group_, reader);
    claim.has_rival_groups = rivals.size() > 1;
    claim.has_other_input = reader.has_decided || reader.was_served_before();
    claim.has_unrecorded_writer = newest_value_wins(*group_) && !claim.policy.is_cover() &&
                                  !reader.is_daemon() && facts.has_unrecorded_writer(reader);
    // A source that has moved between groups is judged by this one.
    for (const ServedGroup* group : rivals) {
        if (group != group_) add_sources(*group, reader, facts);
    }
    add_sources(*group_, reader, facts);
    add_live_ranges(reader, facts);
    const ArrivalRange range = range_of(claim, first_dropped);
    undecided_ = span_of(undecided_, range);
    if (!claim.depends_on_later()) return;
    for (const ServedGroup* group : rivals) {
        if (group->state == ServedGroup::State::open)
            rivals_[group->handle].push_back(reader.data.guid);
    }
    // Only another writer's sample can be newer although it arrived earlier.
    const bool needs_all =
        !claim.is_resend_only || (claim.rule.drops_older() && claim.sources.size() > 1);
    next_of_rival_ = first_of_rivals_ = std::min(first_of_rivals_, needs_all ? 0 : range.first);
}

void HistorySearch::add_sources(const ServedGroup& group,
                                LateReader& reader,
                                const DeliveryFacts& facts) const {
    Claim& claim = reader.claim;
    for (const Guid& source : group.authors) {
        SourceStanding& standing = claim.sources[source] = facts.standing(group, source, reader);
        if (standing.autodisposed_at.value != 0) reader.may_get_dispose = true;
        if (!standing.is_heard) continue;
        standing.heard_after = std::min(standing.heard_after, claim.heard_after);
        claim.has_other_input = true;
    }
    for (const auto& [guid, writer] : group.writers) {
        // The newest value was too large to be stored, and its writer sends it.
        if (const auto oversized = group.oversized.find(writer.source);
            group.lacks_newest && oversized != group.oversized.end())
            claim.last_word.note_unstored({writer.source, oversized->second.last});
        const std::optional<WriterDepth> depth = depth_of(writer.data);
        if (&group == group_ && depth && group.meta.key.keyed && !claim.rule.drops_older())
            claim.held.insert_or_assign(writer.source,
                                        HeldSamples(*depth, reader.handover.last_answer(guid)));
    }
}

void HistorySearch::add_live_ranges(LateReader& reader, const DeliveryFacts& facts) const {
    using State = Handover::LiveRange::State;
    Claim& claim = reader.claim;
    claim.living.clear();
    for (const auto& [writer, range] : reader.handover.ranges()) {
        if (!claim.policy.defers_to_live_writers &&
            reader.handover.state_of(range.source) == State::orphaned)
            claim.sources[range.source].is_live = false;
        if (range.state == State::orphaned) {
            // It may have sent its history before it ended.
            if (!range.held.empty() && range.serves_history)
                claim.sources[range.source].heard_after = 0;
            continue;
        }
        LivingShare& share = claim.living[range.source];
        if (!range.serves_history) continue;
        const WriterEvidence known = facts.evidence(writer, reader, range.since);
        const auto own = group_->writers.find(writer);
        const bool is_own = own != group_->writers.end();
        if (is_ahead(range, known) && !(is_own && group_->is_outranked(own->second)))
            claim.last_word.note_unstored({range.source, range.held.last});
        // What the writer has written since its answer is in its history too.
        share.history = {range.held.first, std::max(range.held.last, known.received)};
        if (claim.policy.defers_to_live_writers)
            share.history = {SequenceNumber{1}, max_sequence_number};
        share.is_sent = range.state == State::delivered;
        share.drops_unregistered = discovery::peer_facts(range.vendor).drops_unregistered;
        share.operations_understood =
            discovery::understands_operations(reader.data.vendor, range.vendor);
        if (!is_own) continue;
        for (const auto& [origin, numbers] : own->second.relayed.within(share.history))
            claim.living[origin].relayed.push_back({numbers, range.source});
    }
}

std::optional<store::ListSamples> HistorySearch::next_page(
    std::span<LateReader* const> readers) const {
    if (undecided_.first > undecided_.last) return std::nullopt;
    if (!rivals_.empty())
        return {{0, rivals_.begin()->first, next_of_rival_, store::max_arrival, entries_per_page}};
    const bool takes_runs = std::ranges::all_of(readers, [this](const LateReader* reader) {
        return reader->claim.judges_runs_alike(undecided_);
    });
    return store::ListSamples{.group = group_->handle,
                              .from = undecided_.first,
                              .to = undecided_.last,
                              .max_entries = entries_per_page,
                              .max_run = takes_runs ? samples_per_run : 1};
}

void HistorySearch::on_page(const store::SamplesListed& page,
                            std::span<LateReader* const> readers) {
    const bool is_last = !page.more || page.samples.empty();
    const Arrival next = is_last ? 0 : page.samples.back().last_arrival() + 1;
    if (rivals_.empty()) {
        for (LateReader* reader : readers) {
            Decision& decision = reader->decision;
            decision.unordered_after = std::min(decision.unordered_after, page.last_arrival);
            decide(page.samples, reader->claim, decision);
        }
        undecided_ = is_last ? ArrivalRange{1, 0} : ArrivalRange{next, undecided_.last};
        return;
    }
    for (LateReader* reader : readers) {
        if (std::ranges::count(rivals_.begin()->second, reader->data.guid) == 0) continue;
        reader->decision.unordered_after =
            std::min(reader->decision.unordered_after, page.last_arrival);
        reader->claim.overwritten.insert(page.overwritten.begin(), page.overwritten.end());
        note_newer(page.samples, reader->claim, page.group == group_->handle);
    }
    next_of_rival_ = is_last ? first_of_rivals_ : next;
    if (is_last) rivals_.erase(rivals_.begin());
}

}  // namespace durability::service
