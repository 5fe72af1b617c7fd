#include "service/replay/history_search.hpp"

#include "discovery/client_marks.hpp"
#include "discovery/peer_facts.hpp"
#include "service/rules/topic_kind.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// Small enough for the allocator to reuse the same memory for every page.
constexpr std::size_t entries_per_page = 2'000;
// Bounds the time for which one page occupies the store thread.
constexpr std::uint32_t samples_per_run = 128;

// The arrivals that the claim may concern.
ArrivalRange range_of(const Claim& claim) {
    ArrivalRange range{store::max_arrival, 0};
    for (const ArrivalRange& missing : claim.missing)
        range = span_of(range, missing);
    for (const auto& [source, last] : claim.released)
        range = span_of(range, {last + 1, store::max_arrival});
    for (const auto& [source, lack] : claim.doubts.lacks)
        range = span_of(range, {lack.after + 1, store::max_arrival});
    const Reordering& order = claim.doubts.order;
    if (order.empty()) return range;
    return span_of(range, {order.is_only_sent() ? order.first_sent : 0, store::max_arrival});
}

void add_sources(const ServedGroup& group, LateReader& reader, const Settling::Scope& scope) {
    Claim& claim = reader.claim;
    for (const Guid& source : group.authors) {
        if (&group != &scope.group && scope.group.authors.contains(source))
            claim.moved.try_emplace(source);
        SourceStanding& standing = claim.sources[source] =
            scope.facts.standing(group, source, reader);
        if (standing.ended_unseen && reader.was_served_before() &&
            (newest_value_wins(scope.group) || claim.rule.drops_older()) &&
            !claim.rule.is_per_writer && !discovery::ignores_older_values(reader.data))
            claim.unheard_after =
                std::max(claim.unheard_after, scope.progress.arrival_at(*standing.ended_unseen));
        if (!standing.is_heard) continue;
        if (reader.entry == LateReader::Entry::returned) standing.heard_after = 0;
        if (standing.heard_after != 0)
            standing.heard_after = scope.progress.arrival_at(reader.present_since);
        claim.has_other_input = true;
    }
}

void add_unstored(const ServedGroup& group, LateReader& reader, const Settling::Scope& scope) {
    Claim& claim = reader.claim;
    // The newest value was too large to be stored, and its writer sends it.
    for (const auto& [source, oversized] : group.oversized) {
        if (group.lacks_newest && group.has_writer_of(source))
            claim.last_word.note_unstored({source, oversized.last});
    }
    if (claim.rule.kind == OrderingRule::Kind::log || reader.is_daemon()) return;
    for (const auto& [last, noticed, location] : group.missed.all()) {
        if (!discovery::could_discover(location, reader.location) ||
            (!reader.was_served_before() && reader.created > noticed.mono))
            continue;
        // What arrives soon after may be another writer's backlog, so only its timestamp can make
        // it the newer.
        const MonoTime settled = after(noticed.mono, Timing::periodic_repair);
        const Arrival rank =
            scope.now < settled ? store::max_arrival : scope.progress.arrival_at(settled) + 1;
        claim.missed.push_back({last, {rank, to_timestamp(noticed.wall), WriterClock::local}});
    }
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
    const bool is_keep_last = group.meta.contract.history == ContractHistory::keep_last;
    OrderingRule rule{.is_one_map = is_kept_map(group) && !reader.is_daemon()};
    rule.live_overrides = group.policy.defers_to_live_writers || rule.is_one_map;
    rule.is_per_writer = has_frames(group) || has_parts(group);
    rule.by_source_timestamp =
        reader.data.qos.destination_order == DestinationOrderKind::by_source_timestamp;
    rule.is_for_daemon = reader.is_daemon();
    // A reader that announces no history counts as KEEP_LAST, of an unknown depth.
    const History& history = reader.data.qos.history;
    if (is_keep_last || history.kind == HistoryKind::keep_last) rule.kind = Kind::log_to_newest;
    const bool keeps_latest_arrival = history == History{HistoryKind::keep_last, 1} &&
                                      !rule.by_source_timestamp &&
                                      discovery::peer_facts(reader.data.vendor).announces_depth;
    if (!is_history(group) || (keeps_latest_arrival && (is_keep_last || !rule.is_per_writer)))
        rule.kind = Kind::newest_only;
    return rule;
}

// For late readers a Cyclone DDS writer keeps the history of its DURABILITY_SERVICE.
std::optional<WriterDepth> depth_of(const discovery::EndpointData& writer) {
    if (!discovery::peer_facts(writer.vendor).announces_depth) return WriterDepth{};
    const History history =
        writer.qos.durability == DurabilityKind::transient_local
            ? writer.qos.durability_service.value_or(DurabilityServiceQos{}).history
            : writer.qos.history;
    if (history.kind == HistoryKind::keep_all) return std::nullopt;
    return WriterDepth{static_cast<std::size_t>(std::max(history.depth, 1)), true};
}

bool may_keep_history(const ServedGroup& group, const Guid& source) {
    return !discovery::forgets_acknowledged(discovery::vendor_of(source.prefix),
                                            group.meta.key.durability);
}

void HistorySearch::add(LateReader& reader, const Settling::Scope& scope) {
    Claim& claim = reader.claim;
    const std::vector<const ServedGroup*> rivals = scope.facts.rivals(*group_, reader);
    claim.evicts = std::ranges::any_of(rivals, [](const ServedGroup* group) {
        return group->meta.contract.history == ContractHistory::keep_last;
    });
    claim.has_other_input = reader.has_decided || reader.was_served_before() || rivals.size() > 1;
    claim.has_unrecorded_writer = newest_value_wins(*group_) && !claim.policy.is_cover() &&
                                  !reader.is_daemon() &&
                                  scope.facts.has_unseen_writer(reader, false);
    // A source that has moved between groups is judged by this one.
    for (const ServedGroup* group : rivals) {
        if (group != group_) add_sources(*group, reader, scope);
        add_unstored(*group, reader, scope);
    }
    add_sources(*group_, reader, scope);
    reader.settling.complete(scope, claim);
    for (const auto& [source, one] : claim.sources) {
        if (one.may_dispose()) reader.may_get_dispose = true;
        if (one.disposed_after == 0 || (one.has_ended && one.disposed_after != store::max_arrival))
            claim.needs_holders = claim.sources.size() > 1;
    }
    if (claim.doubts.order.is_ruled_out(claim.samples_taken)) claim.doubts.order = {};
    const ArrivalRange range = range_of(claim);
    undecided_ = span_of(undecided_, range);
    if (!claim.depends_on_later()) return;
    for (const ServedGroup* group : rivals) {
        // A replay ends with the newest value that the reader can read.
        const bool is_unreadable = claim.doubts.order.follows_replay() &&
                                   have_other_type_hash(group->replay.qos, reader.data.qos);
        if (group->state == ServedGroup::State::open && !is_unreadable)
            rivals_[group->handle].push_back(reader.data.guid);
    }
    // Only another writer's sample can be newer although it arrived earlier.
    const bool needs_all = !claim.is_resend_only || !claim.moved.empty() || claim.needs_holders ||
                           (claim.rule.drops_older() && claim.sources.size() > 1);
    next_of_rival_ = first_of_rivals_ = std::min(first_of_rivals_, needs_all ? 0 : range.first);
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
    for (LateReader* reader : readers) {
        Decision& decision = reader->decision;
        decision.unordered_after = std::min(decision.unordered_after, page.last_arrival);
        if (rivals_.empty()) {
            decide(page.samples, reader->claim, decision);
        } else if (std::ranges::count(rivals_.begin()->second, reader->data.guid) != 0) {
            reader->claim.overwritten.insert(page.overwritten.begin(), page.overwritten.end());
            note_newer(page.samples, reader->claim, page.group == group_->handle);
        }
    }
    if (rivals_.empty()) {
        undecided_ = is_last ? ArrivalRange{1, 0} : ArrivalRange{next, undecided_.last};
        return;
    }
    next_of_rival_ = is_last ? first_of_rivals_ : next;
    if (is_last) rivals_.erase(rivals_.begin());
}

}  // namespace durability::service
