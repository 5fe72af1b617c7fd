#include "service/replay/history_search.hpp"

#include "discovery/peer_facts.hpp"
#include "service/ros/static_transforms.hpp"
#include "service/rules/crash_cover.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Small enough for the allocator to reuse the same memory for every page.
constexpr std::size_t entries_per_page = 2'000;

}  // namespace

bool newest_value_wins(const ServedGroup& group) {
    const Contract& contract = group.meta.contract;
    return is_crash_cover(group) || (contract.history == ContractHistory::keep_last &&
                                     contract.scope != ContractScope::writer);
}

Claim empty_claim(const ServedGroup& group, const LateReader& reader) {
    const bool has_frames = is_static_transforms(group.meta.key.topic);
    Claim claim;
    claim.is_crash_cover = is_crash_cover(group);
    claim.newest_wins = !has_frames && newest_value_wins(group);
    claim.latest_arrival_wins = !has_frames && reader.keeps_latest_arrival() &&
                                group.meta.contract.scope != ContractScope::writer;
    return claim;
}

bool is_ahead(const Handover::LiveRange& range, const WriterEvidence& evidence) {
    return evidence.held && !range.held.empty() && evidence.received < range.held.last;
}

void HistorySearch::include(ArrivalRange range) {
    undecided_ = {std::min(undecided_.first, range.first), std::max(undecided_.last, range.last)};
}

void HistorySearch::add(LateReader& reader, const DeliveryFacts& facts) {
    Claim& claim = reader.claim;
    const std::vector<const ServedGroup*> rivals = facts.rivals(*group_, reader);
    for (const ServedGroup* group : rivals) {
        for (const Guid& source : group->authors)
            claim.sources[source] = facts.standing(*group, source, reader);
        // The newest value was too large to be stored, and its writer sends it.
        if (group->lacks_newest && !group->writers.empty())
            claim.last_word.note_live(store::unkeyed_instance, {});
    }
    claim.has_rival_groups = rivals.size() > 1;
    add_live_ranges(reader, facts);
    for (const ServedGroup* group : rivals) {
        if (claim.depends_on_later() && group->state == ServedGroup::State::open)
            rivals_[group->handle].push_back(reader.data.guid);
    }
    for (const ArrivalRange& range : claim.missing)
        include(range);
    for (const auto* marks : {&claim.doubted, &claim.released}) {
        for (const auto& [source, last] : *marks)
            include({last + 1, store::max_arrival});
    }
    if (!claim.evicted.empty()) include({1, store::max_arrival});
}

void HistorySearch::add_live_ranges(LateReader& reader, const DeliveryFacts& facts) const {
    using State = Handover::LiveRange::State;
    Claim& claim = reader.claim;
    claim.living.clear();
    for (const auto& [writer, range] : reader.handover.ranges()) {
        if (!claim.is_crash_cover && reader.handover.state_of(range.source) == State::orphaned)
            claim.sources[range.source].is_live = false;
        if (range.state == State::orphaned) continue;
        LivingShare& share = claim.living[range.source];
        if (!range.serves_history) continue;
        const WriterEvidence known = facts.evidence(writer, reader, range.since);
        if (is_ahead(range, known))
            claim.last_word.note_live(store::unkeyed_instance, range.source);
        // What the writer has written since its answer is in its history too.
        share.history = {range.held.first, std::max(range.held.last, known.received)};
        if (claim.is_crash_cover) share.history = {SequenceNumber{1}, max_sequence_number};
        share.is_sent = range.state == State::delivered;
        share.drops_unregistered = discovery::peer_facts(range.vendor).drops_unregistered;
        share.operations_understood =
            discovery::understands_operations(reader.data.vendor, range.vendor);
        const auto router = group_->writers.find(writer);
        if (router == group_->writers.end()) continue;
        for (const auto& [origin, numbers] : router->second.relayed.within(share.history))
            claim.living[origin].relayed.push_back({numbers, range.source});
    }
}

std::optional<store::ListSamples> HistorySearch::next_page() const {
    if (undecided_.first > undecided_.last) return std::nullopt;
    if (rivals_.empty())
        return {{0, group_->handle, undecided_.first, undecided_.last, entries_per_page}};
    return {{0, rivals_.begin()->first, next_of_rival_, store::max_arrival, entries_per_page}};
}

void HistorySearch::on_page(const store::SamplesListed& page,
                            std::span<LateReader* const> readers) {
    const bool is_last = !page.more || page.samples.empty();
    const Arrival next = is_last ? 0 : page.samples.back().arrival + 1;
    if (rivals_.empty()) {
        for (LateReader* reader : readers)
            decide(page.samples, reader->claim, reader->decision);
        undecided_ = is_last ? ArrivalRange{1, 0} : ArrivalRange{next, undecided_.last};
        return;
    }
    for (LateReader* reader : readers) {
        if (std::ranges::count(rivals_.begin()->second, reader->data.guid) != 0)
            note_newer(page.samples, reader->claim, page.group == group_->handle);
    }
    next_of_rival_ = next;
    if (is_last) rivals_.erase(rivals_.begin());
}

}  // namespace durability::service
