#include "service/core/progress.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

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
    const Arrival lacks_after = std::exchange(join.lacks_after, store::max_arrival);
    if (lacks_after < last) miss_also({lacks_after + 1, last});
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
