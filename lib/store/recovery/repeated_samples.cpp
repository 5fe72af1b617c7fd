#include "store/recovery/repeated_samples.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// The segment may still be being scanned, so its file is opened apart.
std::optional<Buffer> read_payload(const StoreContext& store, const SampleIndex::Entry& entry) {
    const auto file =
        store.files_.open(store.segments_[entry.log].file.path(), OpenMode::read_only);
    const std::uint64_t offset =
        entry.offset() + frame_header_size + sample_fixed_size + optional_size(entry.flags);
    Buffer payload(entry.payload_size);
    if (!file || (*file)->read(offset, payload) != payload.size()) return std::nullopt;
    return payload;
}

bool is_same_sample(const StoreContext& store,
                    const SampleIndex::Entry& one,
                    const SampleIndex::Entry& other) {
    if (!one.source_timestamp.valid() || disposes(one.flags) != disposes(other.flags)) return false;
    const std::optional<Buffer> payload = read_payload(store, one);
    return payload && payload == read_payload(store, other);
}

}  // namespace

bool RepeatedSamples::is_repeat(const StoreContext& store,
                                const SampleIndex& index,
                                const SampleIndex::Entry& entry) {
    const SegmentTable& segments = store.segments_;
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
    if (at != index.end_position() && index.at(at).arrival == first && !index.at(at).dead &&
        is_same_sample(store, index.at(at), entry))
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
