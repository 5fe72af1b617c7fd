#include "store/tables/takeovers.hpp"

#include "model/version_rotation.hpp"

#include <algorithm>

namespace durability::store {

void Takeovers::compare(Group& group,
                        const SampleIndex::Entry& entry,
                        const InstanceKey* key,
                        std::optional<ByteView> payload) {
    if (!holds_value(entry.flags) && !disposes(entry.flags)) return;
    SourceWriter& writer = group.writers[segments_[entry.log].writer];
    const SampleIndex& index = group.histories[writer.history]->index;
    // A writer that has outlasted all older samples replaces none.
    if (index.size() == 0 || index.at(index.begin_position()).arrival >= writer.first_arrival)
        return;
    SampleIndex::InstanceId instance = SampleIndex::unkeyed;
    if (index.is_keyed()) instance = key == nullptr ? SampleIndex::none : index.find_instance(*key);
    if (index.values_of(instance) == 0) return;
    const SampleIndex::Entry& old = index.at(index.instance(instance).newest_value);
    if (old.arrival >= writer.first_arrival) return;
    const SourceWriter& author = group.writers[segments_[old.log].writer];
    if (!is_unsaved(group, old)) return;
    const auto digest = disposes(entry.flags) ? std::nullopt : digest_of(group, entry, payload);
    if (!digest || digest != digest_of(group, old, std::nullopt))
        return add(group, old, entry.arrival);
    writer.state_since = std::min(writer.state_since, author.state_since);
}

void Takeovers::compare_size(Group& group, const SampleIndex::Entry& entry, WallTime received) {
    SourceWriter& writer = group.writers[segments_[entry.log].writer];
    const SampleIndex& index = group.histories[writer.history]->index;
    if (!holds_value(entry.flags) || index.values_of(SampleIndex::unkeyed) == 0) return;
    const SampleIndex::Entry& old = index.at(index.instance(SampleIndex::unkeyed).newest_value);
    if (2 * std::uint64_t{entry.payload_size} >= old.payload_size || !is_unsaved(group, old))
        return;
    // A map whose size keeps changing must not defeat the flush interval.
    if (group.is_buffered() && old.payload_size <= writer.shrunk_from &&
        std::chrono::abs(received - writer.state_since) <
            std::min(group.flush.interval, long_lifetime))
        return;
    add(group, old, entry.arrival);
    writer.shrunk_from = old.payload_size;
    writer.state_since = received;
}

bool Takeovers::is_unsaved(const Group& group, const SampleIndex::Entry& old) const {
    const SourceWriter& author = group.writers[segments_[old.log].writer];
    const auto has_it = [&](const Takeover& one) {
        return one.group == group.handle && old.arrival < one.arrival &&
               one.generations.contains(old.log);
    };
    return versions_.is_versioned(group, author) && std::ranges::none_of(pending_, has_it) &&
           !versions_.has_given_up(group.meta.key.topic, old.arrival) &&
           !versions_.is_known_to_cover(group.meta.key.topic, author.guid, old.arrival);
}

void Takeovers::add(const Group& group, const SampleIndex::Entry& old, Arrival arrival) {
    const SourceWriter& author = group.writers[segments_[old.log].writer];
    if (versions_.covers(group.meta.key.topic, author.guid, old.arrival)) return;
    Takeover& takeover = pending_.emplace_back(
        Takeover{.group = group.handle, .arrival = arrival, .since = author.state_since});
    const SampleIndex& index = group.histories[author.history]->index;
    index.for_each([&](const SampleIndex::Entry& retained) {
        takeover.state.push_back(retained);
        takeover.generations.try_emplace(retained.log, segments_[retained.log].generation);
    });
}

std::optional<Digest> Takeovers::digest_of(const Group& group,
                                           const SampleIndex::Entry& entry,
                                           std::optional<ByteView> payload) const {
    Buffer bytes;
    if (!payload) {
        Segment& segment = segments_[entry.log];
        bytes.resize(sample_frame_size(entry.flags, entry.payload_size));
        SampleFrame frame;
        if (!segment.file.exists() || !segments_.open(segment) ||
            !segment.file.read(entry.offset(), bytes) ||
            !decode_sample_frame(bytes, segment.file.salt(), frame))
            return std::nullopt;
        payload = frame.payload;
    }
    return options_.value_digest(group.meta.key, entry.source_timestamp, *payload);
}

bool Takeovers::has_any(GroupHandle group) const {
    return std::ranges::count(pending_, group, &Takeover::group) > 0;
}

std::vector<Takeover> Takeovers::take(GroupHandle group) {
    std::vector<Takeover> taken;
    for (Takeover& takeover : std::exchange(pending_, {}))
        (takeover.group == group ? taken : pending_).push_back(std::move(takeover));
    for (Takeover& takeover : taken) {
        std::erase_if(takeover.state, [&](const SampleIndex::Entry& entry) {
            const Segment* const segment = segments_.find(entry.log);
            return segment == nullptr || segment->generation != takeover.generations.at(entry.log);
        });
    }
    return taken;
}

}  // namespace durability::store
