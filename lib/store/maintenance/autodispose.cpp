#include "store/maintenance/autodispose.hpp"

#include "base/invariant.hpp"
#include "store/tables/group_table.hpp"
#include "store/tables/instances.hpp"

namespace durability::store {
namespace {

bool is_left_alive(const SegmentTable& segments,
                   const Group& group,
                   const SampleIndex::Entry& value,
                   const InstanceKey& key,
                   const std::map<Guid, Arrival>& earlier_runs) {
    const WriterIndex writer = segments[value.log].writer;
    std::vector<SampleIndex::Entry> samples = samples_of_instance(group, key);
    const bool has_changed = std::ranges::any_of(samples, [&](const SampleIndex::Entry& entry) {
        return entry.arrival > value.arrival &&
               (holds_value(entry.flags) || segments[entry.log].writer == writer);
    });
    if (has_changed || is_disposed(samples)) return false;
    std::erase_if(samples, [&](const auto& entry) {
        const WriterIndex other = segments[entry.log].writer;
        const auto run = earlier_runs.find(group.writers[other].guid);
        return other == writer || (run != earlier_runs.end() && entry.arrival <= run->second);
    });
    return !holders_of(segments, group, samples).is_held;
}

}  // namespace

AppendBatch disposes_of(const SegmentTable& segments,
                        const Group& group,
                        const WriterGone& command) {
    AppendBatch batch;
    const auto index = find_index(group, command.source_writer);
    if (!index || !command.disposes_after || !group.meta.key.keyed) return batch;
    const SourceWriter& writer = group.writers[*index];
    SampleMeta meta;
    meta.id = {writer.guid, std::max(*command.disposes_after, writer.known.greatest())};
    meta.lifecycle = Lifecycle::dispose;
    meta.payload_kind = PayloadKind::none;
    const SampleIndex& history = group.histories[writer.history]->index;
    history.for_each([&](const SampleIndex::Entry& entry) {
        if (entry.instance == SampleIndex::none || segments[entry.log].writer != *index ||
            meta.id.number >= max_sequence_number)
            return;
        const SampleIndex::Instance& instance = history.instance(entry.instance);
        if (instance.values == 0 || history.at(instance.newest_value).arrival != entry.arrival ||
            !is_left_alive(segments, group, entry, instance.key, command.earlier_runs))
            return;
        meta.id.number = next(meta.id.number);
        meta.key = instance.key;
        // By the writer's own clock, so that readers which order by timestamp put the dispose
        // behind the value, and in front of any later one.
        meta.source_timestamp =
            entry.source_timestamp.valid()
                ? to_timestamp(to_wall_time(entry.source_timestamp) + std::chrono::microseconds{1})
                : invalid_timestamp;
        batch.add(group.handle, writer.guid, meta.id.number, meta, command.now, Payload{});
    });
    invariant(batch.entries().size() <= writer.retained, "each dispose ends a retained value");
    return batch;
}

}  // namespace durability::store
