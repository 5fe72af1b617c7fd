#include "store/read/purge_choice.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// The last arrival among the retained samples that are within the bound's time; 0: none is.
Arrival last_arrival_within(const StoreContext& store,
                            const Group& group,
                            const PurgeBound& bound) {
    const auto is_known = [&](const auto& source) { return group.by_guid.contains(source.first); };
    if (bound.only_their_groups && std::ranges::none_of(bound.removed, is_known)) return 0;
    std::vector<const SampleIndex::Entry*> entries;
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        if (entry.arrival <= bound.through) entries.push_back(&entry);
    });
    std::ranges::sort(entries, {}, &SampleIndex::Entry::arrival);
    const auto later = std::ranges::partition_point(entries, [&](const SampleIndex::Entry* entry) {
        return time_of_reception(store.segments_, *entry).value_or(WallTime::max()) <
               bound.received_before;
    });
    return later == entries.begin() ? 0 : (*std::prev(later))->arrival;
}

}  // namespace

bool is_of_whole_group(const PurgeSamples& command) {
    return !command.source_writer && !command.instance && !command.bound;
}

Purge purge_of(const StoreContext& store,
               const Group& group,
               const PurgeSamples& command,
               Arrival last) {
    return {command.bound ? last_arrival_within(store, group, *command.bound) : last,
            command.source_writer,
            command.instance};
}

bool is_selected(const StoreContext& store,
                 const Group& group,
                 const PurgeSamples& command,
                 const Purge& purge,
                 const SampleIndex::Entry& entry) {
    const SourceWriter& writer = group.writers[store.segments_[entry.log].writer];
    if (purge.writer.value_or(writer.guid) != writer.guid) return false;
    if (purge.instance &&
        (!group.meta.key.keyed || entry.instance == SampleIndex::none ||
         group.histories[writer.history]->index.instance(entry.instance).key.hash !=
             *purge.instance))
        return false;
    if (!command.bound || entry.arrival <= purge.through) return true;
    // The timestamp tells a writer that has restarted its numbers.
    const auto removed = command.bound->removed.find(writer.guid);
    return removed != command.bound->removed.end() && entry.number <= removed->second.number &&
           entry.source_timestamp <= removed->second.written;
}

std::optional<WallTime> time_of_reception(SegmentTable& segments, const SampleIndex::Entry& entry) {
    Segment& segment = segments[entry.log];
    Buffer fields(sample_fixed_size + optional_size(entry.flags));
    SampleFrame frame;
    if ((segment.file.exists() && !segments.open(segment)) ||
        !segment.file.read(entry.offset() + frame_header_size, fields) ||
        !decode_sample(entry.flags, fields, frame))
        return std::nullopt;
    return frame.received;
}

}  // namespace durability::store
