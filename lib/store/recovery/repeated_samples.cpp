#include "store/recovery/repeated_samples.hpp"

#include <algorithm>

namespace durability::store {

bool RepeatedSamples::is_repeat(const SegmentTable& segments,
                                const SampleIndex& index,
                                const SampleIndex::Entry& entry) {
    const WriterIndex author = segments[entry.log].writer;
    if (take_if_ascending(author, {&entry, 1})) return false;
    Writer& writer = writers_[author];
    if (!writer.arrivals) {
        auto& arrivals = writer.arrivals.emplace();
        index.for_each([&](const SampleIndex::Entry& one) {
            if (segments[one.log].writer == author) arrivals[identity_of(one)] = one.arrival;
        });
    }
    Arrival& first = (*writer.arrivals)[identity_of(entry)];
    const SampleIndex::Position at = index.lower_bound(first);
    if (at != index.end_position() && index.at(at).arrival == first && !index.at(at).dead)
        return true;
    first = entry.arrival;
    return false;
}

bool RepeatedSamples::take_if_ascending(WriterIndex writer,
                                        std::span<const SampleIndex::Entry> row) {
    Writer& known = writers_[writer];
    if (known.arrivals || row.front().number <= known.greatest ||
        std::ranges::adjacent_find(row, std::greater_equal{}, &SampleIndex::Entry::number) !=
            row.end())
        return false;
    known.greatest = row.back().number;
    return true;
}

}  // namespace durability::store
