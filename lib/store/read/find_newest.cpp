#include "store/read/find_newest.hpp"

#include "store/read/sample_reader.hpp"

#include <algorithm>

namespace durability::store {
namespace {

// As is_disposed(samples_of_instance()), but the cost does not grow with the instance's history.
bool ends_with_dispose(const Group& group, const InstanceKey& key) {
    Arrival written = 0;
    Arrival disposed = 0;
    for (const auto& history : group.histories) {
        const SampleIndex& index = history->index;
        const auto id = index.is_keyed() ? index.find_instance(key) : SampleIndex::unkeyed;
        if (index.size() == 0 || index.count_of(id) == 0) continue;
        const SampleIndex::Instance& instance = index.instance(id);
        for (auto at = instance.values > 0 ? instance.newest_value : instance.oldest;
             at != SampleIndex::none;
             at = index.at(at).next) {
            const SampleIndex::Entry& entry = index.at(at);
            if (disposes(entry.flags)) {
                disposed = std::max(disposed, entry.arrival);
            } else if (holds_value(entry.flags)) {
                written = std::max(written, entry.arrival);
            }
        }
    }
    return disposed > written;
}

NewestSamples::Sample summarize_entry(const Group& group,
                                      const SourceWriter& writer,
                                      const SampleIndex& index,
                                      const SampleIndex::Entry& entry) {
    std::optional<InstanceKey> key;
    if (entry.instance != SampleIndex::none) key = index.instance(entry.instance).key;
    return {entry.arrival,
            entry.number,
            entry.source_timestamp,
            static_cast<Lifecycle>(entry.flags & sample_flag::lifecycle_mask),
            instance_number(index.is_keyed(), key),
            writer.policies.end_of_lifespan(group.meta, entry.arrival, entry.source_timestamp)};
}

Availability availability_in_store(const SegmentTable& segments,
                                   const Group& group,
                                   const SampleIndex& index,
                                   const SampleIndex::Entry& entry,
                                   WallTime now) {
    if (is_over(segments, group, index, entry, now))
        return is_expired(segments, group, entry, now) ? Availability::expired
                                                       : Availability::clock_unverified;
    if (disposes(entry.flags)) return Availability::disposed;
    if (!holds_value(entry.flags)) return Availability::empty;
    const bool has_ended = entry.instance != SampleIndex::none &&
                           ends_with_dispose(group, index.instance(entry.instance).key);
    return has_ended ? Availability::disposed : Availability::served;
}

}  // namespace

std::vector<NewestSamples> find_newest(const SegmentTable& segments,
                                       const Group& group,
                                       WallTime now) {
    std::vector<NewestSamples> all(group.writers.size());
    std::vector<std::uint64_t> visited(group.writers.size());
    for (const auto& history : group.histories) {
        const SampleIndex& index = history->index;
        std::uint64_t left = index.size();  // unvisited samples of writers without a value
        for (auto at = index.end_position(); left > 0 && at != index.begin_position();) {
            const SampleIndex::Entry& entry = index.at(--at);
            if (entry.dead) continue;
            const WriterIndex place = segments[entry.log].writer;
            NewestSamples& newest = all[place];
            if (newest.value) continue;
            const SourceWriter& writer = group.writers[place];
            const Availability found = availability_in_store(segments, group, index, entry, now);
            if (found == Availability::served) {
                newest.value = summarize_entry(group, writer, index, entry);
                left -= std::min(left, writer.retained - visited[place]);
                continue;
            }
            if (found == Availability::disposed && disposes(entry.flags) && !newest.dispose)
                newest.dispose = summarize_entry(group, writer, index, entry);
            if (newest.why_no_value == Availability::empty) newest.why_no_value = found;
            ++visited[place];
            --left;
        }
    }
    return all;
}

}  // namespace durability::store
