#include "service/core/covered.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

std::optional<Arrival> Covered::unconfirmed_after(const Guid& source) const {
    std::optional<Arrival> first;
    for (const auto& [one, after] : unconfirmed) {
        if (one == source || one == Guid{}) first = std::min(first.value_or(after), after);
    }
    return first;
}

// After a restart, only a range from the first arrival is taken for a history that it lacks.
Arrival Covered::in_doubt_after() const {
    if (lacked_through) return *lacked_through;
    return missing.empty() || missing.back().first == 1 ? until : missing.back().first - 1;
}

void Covered::come(Arrival last) {
    lacked_through.reset();
    if (is_there()) return;
    if (last > until) missing.push_back({until + 1, last});
    miss_only(std::exchange(missing, {}));
    until = store::max_arrival;
}

void Covered::begin() {
    is_begun = true;
    in_flight.clear();
}

void Covered::go(Arrival last) {
    is_begun = false;
    if (!is_there()) return;
    for (const auto& [source, after] : std::exchange(unconfirmed, {})) {
        if (after < last) add_missing({after + 1, last});
    }
    miss_only(std::exchange(missing, {}));
    until = missing.empty() ? last : std::max(last, missing.back().last);
    // A round may have begun after the reader was last heard.
    if (last < until) missing.push_back({last + 1, until});
    miss_only(std::exchange(missing, {}));
}

void Covered::miss_only(std::vector<ArrivalRange> ranges) {
    missing = merge(std::move(ranges));
    if (missing.size() > most_missing) {
        missing[most_missing - 1].last = missing.back().last;
        missing.resize(most_missing);
    }
    std::ranges::copy(without(in_flight, missing), std::back_inserter(acknowledged));
    acknowledged = merge(std::move(acknowledged));
    if (acknowledged.size() > most_acknowledged)
        acknowledged.erase(acknowledged.begin(), acknowledged.end() - most_acknowledged);
}

void Covered::add_missing(ArrivalRange range) {
    if (!is_there() || range.first > range.last) return;
    if (!lacked_through) lacked_through = missing.empty() ? 0 : missing.back().last;
    missing.push_back(range);
    miss_only(std::exchange(missing, {}));
}

void Covered::send(const std::vector<ArrivalRange>& ranges) {
    acknowledged = without(acknowledged, ranges);
    std::ranges::copy(ranges, std::back_inserter(in_flight));
    in_flight = merge(std::move(in_flight));
}

bool is_in(const std::vector<ArrivalRange>& ranges, Arrival arrival) {
    const auto range = std::ranges::lower_bound(ranges, arrival, {}, &ArrivalRange::last);
    return range != ranges.end() && range->first <= arrival;
}

ArrivalRange span_of(ArrivalRange one, ArrivalRange other) {
    return {std::min(one.first, other.first), std::max(one.last, other.last)};
}

std::vector<ArrivalRange> without(const std::vector<ArrivalRange>& ranges,
                                  const std::vector<ArrivalRange>& removed) {
    std::vector<ArrivalRange> rest;
    for (ArrivalRange range : ranges) {
        auto cut = std::ranges::lower_bound(removed, range.first, {}, &ArrivalRange::last);
        for (; cut != removed.end() && cut->last < range.last; ++cut) {
            if (range.first < cut->first) rest.push_back({range.first, cut->first - 1});
            range.first = cut->last + 1;
        }
        if (cut == removed.end()) {
            rest.push_back(range);
        } else if (range.first < cut->first) {
            rest.push_back({range.first, std::min(range.last, cut->first - 1)});
        }
    }
    return rest;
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

bool Covered::note_doubts(const Unconfirmed& sources, Arrival unordered, bool replaces) {
    const std::pair before{unconfirmed, unordered_after};
    if (replaces) {
        unconfirmed.clear();
        unordered_after.reset();
    }
    add_unconfirmed(sources);
    if (unordered < unordered_after.value_or(store::max_arrival)) unordered_after = unordered;
    return before != std::pair{unconfirmed, unordered_after};
}

}  // namespace durability::service
