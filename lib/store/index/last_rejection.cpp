#include "store/index/last_rejection.hpp"

namespace durability::store {

void LastRejection::set(const Guid& writer, std::span<const Arriving> samples) {
    writer_ = writer;
    samples_.clear();
    for (const auto& [entry, key] : samples)
        samples_.emplace_back(*entry, key != nullptr ? std::optional(*key) : std::nullopt);
}

Admission LastRejection::retry(const SampleIndex& index,
                               bool keyed,
                               const Contract& contract,
                               Arrival stored_before) const {
    if (samples_.empty()) return Admission::admitted;
    std::vector<Arriving> arriving;
    arriving.reserve(samples_.size());
    for (const auto& [entry, key] : samples_)
        arriving.push_back({&entry, key ? &*key : nullptr});
    // Samples that do not even fit into an empty history count only until another one is accepted.
    if (stored_before > samples_.front().first.arrival &&
        admit_all(SampleIndex(keyed), keyed, contract, arriving) != Admission::admitted)
        return Admission::admitted;
    return admit_all(index, keyed, contract, arriving);
}

}  // namespace durability::store
