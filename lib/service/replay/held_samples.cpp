#include "service/replay/held_samples.hpp"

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

// A writer that holds a sample also holds the later ones of its instance.
std::size_t HeldSamples::depth_in(SequenceRange announced) const {
    if (depth_.is_exact) return depth_.at_least;
    const auto first = std::ranges::lower_bound(
        instances_, announced.first, {}, [](const auto& entry) { return entry.first; });
    if (first == instances_.end() || first->first != announced.first) return depth_.at_least;
    return std::max(depth_.at_least, count(first->second, announced));
}

bool HeldSamples::holds(SequenceRange announced,
                        std::uint64_t instance,
                        SequenceNumber number) const {
    if (!announced.contains(number)) return false;
    return instance == 0 || count(instance, {number, announced.last}) <= depth_in(announced);
}

}  // namespace durability::service
