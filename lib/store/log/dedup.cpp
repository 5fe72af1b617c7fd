#include "store/log/dedup.hpp"

#include <algorithm>

namespace durability::store {

bool NumberSet::contains(SequenceNumber number) const {
    if (ranges_.empty() || number > ranges_.back().last) return false;
    const auto at = std::ranges::lower_bound(ranges_, number, {}, &SequenceRange::last);
    return at != ranges_.end() && at->first <= number;
}

void NumberSet::insert(SequenceRange range) {
    if (range.empty()) return;
    // The first range that touches or follows the new one, and the first that lies wholly behind
    // it.
    auto begin = std::lower_bound(
        ranges_.begin(), ranges_.end(), range.first, [](const SequenceRange& r, SequenceNumber n) {
            return next(r.last) < n;
        });
    auto end = begin;
    while (end != ranges_.end() && end->first <= next(range.last)) {
        range.first = std::min(range.first, end->first);
        range.last = std::max(range.last, end->last);
        ++end;
    }
    ranges_.insert(ranges_.erase(begin, end), range);
    if (ranges_.size() > max_ranges) bound_ranges();
}

void NumberSet::bound_ranges() {
    if (!open_above_ || previous(ranges_[1].first) <= *open_above_) {
        ranges_[1].first = ranges_[0].first;
        ranges_.erase(ranges_.begin());
    } else if (ranges_.size() > max_open_ranges) {
        ranges_.erase(ranges_.begin() + 1);
    }
}

void NumberSet::settle(SequenceNumber number) {
    if (!open_above_) return;
    open_above_ = std::max(*open_above_, number);
    if (settled() >= greatest()) open_above_.reset();
}

SequenceNumber NumberSet::settled() const {
    if (!open_above_) return greatest();
    const auto above = std::ranges::upper_bound(ranges_, *open_above_, {}, &SequenceRange::last);
    const bool adjoins = above != ranges_.end() && previous(above->first) <= *open_above_;
    return adjoins ? above->last : *open_above_;
}

NumberSet NumberSet::below(SequenceNumber number) const {
    NumberSet part;
    part.open_holes_above(std::min(settled(), previous(number)));
    for (const SequenceRange& range : ranges_)
        part.insert({range.first, std::min(range.last, previous(number))});
    return part;
}

SequenceNumber NumberSet::greatest() const {
    return ranges_.empty() ? SequenceNumber{0} : ranges_.back().last;
}

}  // namespace durability::store
