#include "store/tables/unread_samples.hpp"

#include "base/invariant.hpp"

#include <algorithm>

namespace durability::store {

bool UnreadSamples::has_segment_of(const Guid& writer) const {
    return std::ranges::any_of(
        segments_, [&](const UnreadSegment& segment) { return segment.name.writer == writer; });
}

void UnreadSamples::note_purge(const Purge& purge, bool spares_some) {
    if (spares_some) seen_through_ = std::max(seen_through_, purge.through);
    if (!purge.writer && !purge.instance) {
        listed_.clear();
        purges_.clear();
    }
    purges_.push_back(purge);
    // Without unread segments, a purge matters only to a write buffer or a write-ahead log that
    // this run does not see.
    constexpr std::size_t recent_purges = 16;
    if (segments_.empty() && purges_.size() > recent_purges)
        purges_.erase(purges_.begin(), purges_.end() - recent_purges);
}

void UnreadSamples::forget_quarantined() {
    std::erase_if(segments_, [](const UnreadSegment& segment) { return segment.is_quarantined; });
}

Checkpoint UnreadSamples::checkpoint(Arrival as_of, std::vector<Arrival> retained) const {
    retained.insert(retained.end(), listed_.begin(), listed_.end());
    std::erase_if(retained, [as_of](Arrival arrival) { return arrival > as_of; });
    if (!std::ranges::is_sorted(retained)) std::ranges::sort(retained);
    invariant(std::ranges::adjacent_find(retained) == retained.end(),
              "a sample is either read or unread");
    return {as_of, std::move(retained), !segments_.empty() || !listed_.empty(), segments_, purges_};
}

}  // namespace durability::store
