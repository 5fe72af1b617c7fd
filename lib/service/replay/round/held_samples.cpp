#include "service/replay/round/held_samples.hpp"

#include <algorithm>

namespace durability::service {

void HeldSamples::note(std::uint64_t instance, SequenceNumber number) {
    if (!instances_.empty() && number <= instances_.back().first) return;
    instances_.emplace_back(number, instance);
    numbers_[instance].push_back(number);
}

std::size_t HeldSamples::count(std::uint64_t instance, SequenceRange range) const {
    const auto found = numbers_.find(instance);
    if (found == numbers_.end() || range.empty()) return 0;
    return static_cast<std::size_t>(std::ranges::upper_bound(found->second, range.last) -
                                    std::ranges::lower_bound(found->second, range.first));
}

// The numbers up to the last stored or announced one that the store has no sample for.
std::size_t HeldSamples::unstored(SequenceRange range) const {
    const auto first = std::ranges::lower_bound(instances_, range.first, {}, &Entry::first);
    const auto end = std::ranges::upper_bound(instances_, range.last, {}, &Entry::first);
    if (first >= end) return 0;
    const SequenceNumber last =
        std::min(range.last, std::max(instances_.back().first, heartbeat_.last));
    return static_cast<std::size_t>(last.value - range.first.value + 1 - (end - first));
}

// A writer that holds a sample also holds the later ones of its instance.
std::size_t HeldSamples::depth() const {
    if (depth_.is_exact) return depth_.at_least;
    const auto first = std::ranges::lower_bound(instances_, heartbeat_.first, {}, &Entry::first);
    if (first == instances_.end() || first->first != heartbeat_.first) return depth_.at_least;
    return std::max(depth_.at_least, count(first->second, heartbeat_));
}

// A sample that is not stored may have been of the same instance. It may also have unregistered
// that instance, so an inferred depth proves nothing then.
bool HeldSamples::holds(SequenceRange announced,
                        std::uint64_t instance,
                        SequenceNumber number) const {
    if (!announced.contains(number)) return false;
    if (instance == 0) return true;
    const SequenceRange later{number, announced.last};
    const std::size_t unknown = unstored(later);
    return count(instance, later) + unknown <= (unknown == 0 ? depth() : depth_.at_least);
}

}  // namespace durability::service
