#include "service/core/progress.hpp"

#include <algorithm>

namespace durability::service {

void OpenJoin::add_lack(const Guid& source, Arrival after) {
    if (after < lacks_after(source)) lacks[source] = after;
    if (lacks.size() > most_sources) lacks = {{Guid{}, lacks_after()}};
}

Arrival OpenJoin::lacks_after(const Guid& source) const {
    Arrival first = store::max_arrival;
    for (const auto& [one, after] : lacks) {
        if (one == source || one == Guid{}) first = std::min(first, after);
    }
    return first;
}

Arrival OpenJoin::lacks_after() const {
    Arrival first = store::max_arrival;
    for (const auto& [source, after] : lacks)
        first = std::min(first, after);
    return first;
}

void Progress::come(Arrival last) {
    if (is_there()) return;
    miss_also({until + 1, last});
    until = store::max_arrival;
}

void Progress::begin() {
    is_begun = true;
    in_flight = {};
}

void Progress::go(Arrival last) {
    is_begun = false;
    if (!is_there()) return;
    if (join.lacks_after() < last) miss_also({join.lacks_after() + 1, last});
    join.lacks.clear();
    reached = store::max_arrival;
    until = std::max(last, missing.last());
    // A round may have begun after the reader was last heard.
    miss_also({last + 1, until});
}

void Progress::miss_only(ArrivalSet arrivals) {
    missing = std::move(arrivals);
    missing.fill_last_holes(most_missing);
    acknowledged.add(in_flight.without(missing));
    acknowledged.drop_first_ranges(most_acknowledged);
}

void Progress::miss_also(ArrivalRange range) {
    missing.add(range);
    miss_only(missing);
}

void Progress::add_undelivered(const ArrivalSet& arrivals) {
    for (const ArrivalRange& range : arrivals.ranges())
        missing.add(ArrivalRange{range.first, std::min(range.last, until)});
    miss_only(missing);
    acknowledged = acknowledged.without(arrivals);
}

void Progress::send(const ArrivalSet& arrivals) {
    acknowledged = acknowledged.without(arrivals);
    in_flight.add(arrivals);
}

}  // namespace durability::service
