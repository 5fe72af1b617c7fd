#include "store/read/snapshot_comparison.hpp"

#include <algorithm>

namespace durability::store {

bool SnapshotComparison::Side::refill() {
    if (!rest.empty() || snapshot->at_end()) return true;
    if (!snapshot->read(piece)) return false;
    rest = piece;
    return true;
}

std::optional<SampleHeader> SnapshotComparison::Side::take_header() {
    auto header = decode_sample_header(rest);
    if (header) rest = rest.subspan(header->size);
    return header;
}

// GUIDs, numbers and times of reception are left out, because each put has its own.
bool SnapshotComparison::have_same_header() {
    const auto ours = one_.take_header();
    const auto theirs = other_.take_header();
    if (!ours || !theirs) return false;
    payload_left_ = ours->payload_size;
    const TopicDescription& second = other_.snapshot->description();
    const ContentWriter& writer = first().writers[ours->sample.writer];
    const ContentWriter& other_writer = second.writers[theirs->sample.writer];
    const SampleMeta& meta = ours->sample.meta;
    const SampleMeta& other_meta = theirs->sample.meta;
    return ours->payload_size == theirs->payload_size && meta.lifecycle == other_meta.lifecycle &&
           meta.source_timestamp == other_meta.source_timestamp &&
           (!meta.key || !other_meta.key || meta.key->hash == other_meta.key->hash) &&
           writer.node == other_writer.node &&
           first().groups[writer.group].key == second.groups[other_writer.group].key;
}

std::optional<bool> SnapshotComparison::step() {
    constexpr std::size_t bytes_at_once = 1U << 20U;
    for (std::size_t done = 0; done < bytes_at_once;) {
        if (!one_.refill() || !other_.refill()) return false;
        if (one_.rest.empty() || other_.rest.empty())
            return one_.rest.empty() && other_.rest.empty();
        if (payload_left_ == 0) {
            if (!have_same_header()) return false;
            done += largest_sample_header;
        }
        const std::size_t count = std::min({payload_left_, one_.rest.size(), other_.rest.size()});
        if (!std::equal(one_.rest.data(), one_.rest.data() + count, other_.rest.data()))
            return false;
        one_.rest = one_.rest.subspan(count);
        other_.rest = other_.rest.subspan(count);
        payload_left_ -= count;
        done += count;
    }
    return std::nullopt;
}

}  // namespace durability::store
