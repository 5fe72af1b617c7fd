#include "service/replay/round/round_input.hpp"

#include <algorithm>

namespace durability::service {

bool ReaderHistory::misses(const store::ListedSample& sample) const {
    if (held.contains(sample.id.writer, {sample.id.number, sample.id.number})) return false;
    if (missing.contains(sample.arrival) && !acknowledged.contains(sample.arrival)) return true;
    const auto withheld = released.find(sample.id.writer);
    return withheld != released.end() && sample.arrival > withheld->second;
}

const WriterState& RoundInput::writer(const Guid& source) const {
    static constexpr WriterState served{};
    static constexpr WriterState withheld{.is_withheld = true};
    if (const auto found = writers.find(source); found != writers.end()) return found->second;
    return is_cover ? withheld : served;
}

const WriterShare* RoundInput::share(const Guid& source) const {
    const auto found = shares.find(source);
    return found == shares.end() ? nullptr : &found->second;
}

ArrivalRange RoundInput::range() const {
    ArrivalRange span{store::max_arrival, 0};
    if (!reader.missing.empty()) span = {reader.missing.first(), reader.missing.last()};
    for (const auto& [source, last] : reader.released)
        span = span_of(span, {last + 1, store::max_arrival});
    for (const auto& [source, lack] : reader.doubts.lacks)
        span = span_of(span, {lack.after + 1, store::max_arrival});
    // The newest value, with which the round ends, can have any arrival.
    if (ends_with_newest && span.first <= span.last)
        span = {writers.size() > 1 ? 0 : span.first, store::max_arrival};
    const Reordering& order = reader.doubts.order;
    if (order.empty()) return span;
    return span_of(span, {order.is_only_sent() ? order.first_sent : 0, store::max_arrival});
}

bool RoundInput::may_have_crossed_values() const {
    return rule.kind == OrderingRule::Kind::log_to_newest && !rule.drops_older() &&
           !rule.is_per_writer && !rule.is_for_daemon && writers.size() > 1;
}

// A writer that sends the reader its whole history counts too, because it may end during the round.
bool RoundInput::has_contested_disposes() const {
    return writers.size() > 1 && std::ranges::any_of(writers, [](const auto& entry) {
               return entry.second.disposed_after == 0 || entry.second.is_disposed_by_reader();
           });
}

bool RoundInput::has_misread_writer() const {
    return std::ranges::any_of(shares,
                               [](const auto& one) { return !one.second.operations_understood; });
}

bool RoundInput::needs_survey() const {
    if (ends_with_newest || may_have_crossed_values() || !reader.doubts.order.empty() ||
        !sparse_writers.empty() || !moved.empty() || gaps.has_lost_values() ||
        has_contested_disposes() || !reader.contested.empty() || reader.contestable_through != 0 ||
        may_know_disposes)
        return true;
    return has_misread_writer() ||
           (rule.drops_older() && (writers.size() > 1 || reader.has_other_input ||
                                   reader.may_have_any || rule.is_one_map));
}

bool RoundInput::judges_runs_alike(ArrivalRange span) const {
    const bool misses_all = reader.missing.ranges().size() == 1 &&
                            reader.missing.first() <= span.first &&
                            span.last <= reader.missing.last();
    return misses_all && !rule.drops_older() && !needs_survey() && reader.doubts.lacks.empty() &&
           reader.acknowledged.empty() && reader.released.empty() && reader.held.ranges.empty() &&
           std::ranges::all_of(shares, [](const auto& one) { return one.second.empty(); }) &&
           std::ranges::none_of(writers, [this](const auto& one) {
               return one.second.is_observed ||
                      (rule.is_for_daemon && one.second.restarted_after != 0);
           });
}

}  // namespace durability::service
