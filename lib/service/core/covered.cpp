#include "service/core/covered.hpp"

#include "base/invariant.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {

void Covered::come(Arrival last) {
    invariant(!is_there(), "a reader comes once");
    if (last > until) missing.push_back({until + 1, last});
    miss_only(std::exchange(missing, {}));
    until = store::max_arrival;
}

void Covered::go(Arrival last) {
    is_begun = false;
    if (!is_there()) return;
    for (const auto& [source, after] : std::exchange(unconfirmed, {})) {
        if (after < last) missing.push_back({after + 1, last});
    }
    miss_only(std::exchange(missing, {}));
    until = missing.empty() ? last : std::max(last, missing.back().last);
}

void Covered::miss_only(std::vector<ArrivalRange> ranges) {
    missing = merge(std::move(ranges));
    if (missing.size() <= most_missing) return;
    missing[most_missing - 1].last = missing.back().last;
    missing.resize(most_missing);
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

}  // namespace durability::service
