#include "service/core/covered.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace durability::service {

std::optional<Arrival> Covered::unconfirmed_after(const Guid& source) const {
    std::optional<Arrival> first;
    for (const auto& [one, after] : unconfirmed) {
        if (one == source || one == Guid{}) first = std::min(first.value_or(after), after);
    }
    return first;
}

// After a restart, only a range from the first arrival is taken for a history that the reader
// lacks.
Arrival Covered::in_doubt_after() const {
    if (lacked_through) return *lacked_through;
    const Arrival last_range = missing.empty() ? 1 : missing.ranges().back().first;
    return last_range == 1 ? until : last_range - 1;
}

void Covered::come(Arrival last) {
    lacked_through.reset();
    cut_off_writers.clear();
    served = MonoTime::min();
    has_left_in_earlier_run = false;
    if (is_there()) return;
    miss_also({until + 1, last});
    until = store::max_arrival;
}

void Covered::begin() {
    is_begun = true;
    in_flight = {};
}

void Covered::go(Arrival last) {
    is_begun = false;
    if (!is_there()) return;
    for (const auto& [source, after] : std::exchange(unconfirmed, {})) {
        if (after < last) add_missing({after + 1, last});
        // The source's history may still have followed newer values.
        if (source != Guid{}) unconfirmed[source] = store::max_arrival;
    }
    miss_only(missing);
    until = std::max(last, missing.last());
    // A round may have begun after the reader was last heard.
    miss_also({last + 1, until});
}

void Covered::miss_only(ArrivalSet arrivals) {
    missing = std::move(arrivals);
    missing.fill_last_holes(most_missing);
    acknowledged.add(in_flight.without(missing));
    acknowledged.drop_first_ranges(most_acknowledged);
}

void Covered::miss_also(ArrivalRange range) {
    missing.add(range);
    miss_only(missing);
}

void Covered::add_missing(ArrivalRange range) {
    if (!is_there() || range.first > range.last) return;
    if (!lacked_through) lacked_through = missing.last();
    miss_also(range);
}

void Covered::add_undelivered(const ArrivalSet& arrivals) {
    for (const ArrivalRange& range : arrivals.ranges())
        missing.add(ArrivalRange{range.first, std::min(range.last, until)});
    miss_only(missing);
    acknowledged = acknowledged.without(arrivals);
}

void Covered::send(const ArrivalSet& arrivals) {
    acknowledged = acknowledged.without(arrivals);
    in_flight.add(arrivals);
}

void note_unconfirmed(Covered::Unconfirmed& sources, const Guid& source, Arrival after) {
    Arrival& known = sources.try_emplace(source, after).first->second;
    known = std::min(known, after);
}

void Covered::add_unconfirmed(const Unconfirmed& more) {
    Arrival first = store::max_arrival;
    for (const auto& [source, after] : more)
        note_unconfirmed(unconfirmed, source, after);
    for (const auto& [source, after] : unconfirmed)
        first = std::min(first, after);
    if (unconfirmed.size() > most_unconfirmed) unconfirmed = {{Guid{}, first}};
}

void Covered::add_unordered(Arrival after, SeriesFilter series) {
    if (after == store::max_arrival) return;
    if (unordered_after) series.add(unordered_series);
    unordered_series = series;
    unordered_after = std::min(after, unordered_after.value_or(after));
}

bool Covered::forget_unordered() {
    unordered_through = store::max_arrival;
    unordered_series = SeriesFilter::any();
    return std::exchange(unordered_after, std::nullopt).has_value();
}

bool Covered::note_doubts(const Unconfirmed& sources,
                          Arrival unordered,
                          SeriesFilter series,
                          bool replaces) {
    const std::tuple before{unconfirmed, unordered_after, unordered_series};
    if (replaces) {
        unconfirmed.clear();
        forget_unordered();
    }
    add_unconfirmed(sources);
    add_unordered(unordered, series);
    return before != std::tie(unconfirmed, unordered_after, unordered_series);
}

}  // namespace durability::service
