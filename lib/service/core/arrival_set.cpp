#include "service/core/arrival_set.hpp"

#include "base/invariant.hpp"

#include <algorithm>

namespace durability::service {

void ArrivalSet::add(ArrivalRange range) {
    if (range.first > range.last) return;
    if (!empty() && range.first < ranges_.back().first) return add(ArrivalSet{range});
    if (empty() || (range.first > last() && range.first - last() > 1)) {
        ranges_.push_back(range);
    } else {
        ranges_.back().last = std::max(last(), range.last);
    }
}

void ArrivalSet::add(const ArrivalSet& other) {
    if (other.empty()) return;
    ranges_.insert(ranges_.end(), other.ranges_.begin(), other.ranges_.end());
    ranges_ = merge(std::move(ranges_));
}

ArrivalSet ArrivalSet::without(const ArrivalSet& removed) const {
    const std::vector<ArrivalRange>& cuts = removed.ranges_;
    ArrivalSet rest;
    for (ArrivalRange range : ranges_) {
        auto cut = std::ranges::lower_bound(cuts, range.first, {}, &ArrivalRange::last);
        for (; cut != cuts.end() && cut->last < range.last; ++cut) {
            if (range.first < cut->first) rest.ranges_.push_back({range.first, cut->first - 1});
            range.first = cut->last + 1;
        }
        if (cut == cuts.end()) {
            rest.ranges_.push_back(range);
        } else if (range.first < cut->first) {
            rest.ranges_.push_back({range.first, std::min(range.last, cut->first - 1)});
        }
    }
    return rest;
}

void ArrivalSet::fill_last_holes(std::size_t most_ranges) {
    if (!invariant(most_ranges > 0, "a range is left to hold the arrivals")) return;
    if (ranges_.size() <= most_ranges) return;
    ranges_[most_ranges - 1].last = last();
    ranges_.resize(most_ranges);
}

void ArrivalSet::drop_first_ranges(std::size_t most_ranges) {
    if (ranges_.size() > most_ranges)
        ranges_.erase(ranges_.begin(), ranges_.end() - static_cast<std::ptrdiff_t>(most_ranges));
}

bool ArrivalSet::contains(Arrival arrival) const {
    const auto range = std::ranges::lower_bound(ranges_, arrival, {}, &ArrivalRange::last);
    return range != ranges_.end() && range->first <= arrival;
}

std::uint64_t ArrivalSet::count() const {
    std::uint64_t arrivals = 0;
    for (const ArrivalRange& range : ranges_)
        arrivals += range.size();
    return arrivals;
}

ArrivalRange span_of(ArrivalRange one, ArrivalRange other) {
    return {std::min(one.first, other.first), std::max(one.last, other.last)};
}

}  // namespace durability::service
