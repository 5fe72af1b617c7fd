#include "store/read/find_newest.hpp"

#include "store/read/sample_reader.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <unordered_map>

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

Availability availability_in_store(const StoreContext& store,
                                   const Group& group,
                                   const SampleIndex& index,
                                   const SampleIndex::Entry& entry,
                                   WallTime now) {
    if (is_over(store, group, index, entry, now))
        return is_expired(store.segments_, group, entry, now) ? Availability::expired
                                                              : Availability::clock_unverified;
    if (disposes(entry.flags)) return Availability::disposed;
    if (!holds_value(entry.flags)) return Availability::empty;
    const bool has_ended = entry.instance != SampleIndex::none &&
                           ends_with_dispose(group, index.instance(entry.instance).key);
    return has_ended ? Availability::disposed : Availability::served;
}

bool is_worth_comparing(const std::vector<GroupStatus*>& topic) {
    constexpr std::uint64_t most_samples = 50'000;
    const Contract& contract = topic.front()->meta.contract;
    // Such a group has one value of each instance.
    if (topic.size() == 1 && contract.scope == ContractScope::topic &&
        topic.front()->retained == topic.front()->instances)
        return false;
    std::uint64_t samples = 0;
    std::size_t writers = 0;
    for (const GroupStatus* group : topic) {
        samples += group->retained;
        for (const WriterStatus& writer : group->writers)
            writers += writer.retained > 0 ? 1U : 0U;
    }
    return writers > 1 && samples <= most_samples;
}

// Oldest first.
void list_values_and_disposes(const StoreContext& store, GroupStatus& status) {
    const Group& group = *store.groups_[status.handle];
    std::map<Guid, std::vector<NewestSamples::Sample>> samples;
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& index) {
        const Availability found =
            availability_in_store(store, group, index, entry, store.reporter_.now());
        const SourceWriter& writer = group.writers[store.segments_[entry.log].writer];
        if (found == Availability::served ||
            (found == Availability::disposed && disposes(entry.flags)))
            samples[writer.guid].push_back(summarize_entry(group, writer, index, entry));
    });
    for (WriterStatus& writer : status.writers)
        writer.newest.compared = std::move(samples[writer.source_writer]);
}

void compare_writers(const StoreContext& store, const std::vector<GroupStatus*>& topic) {
    std::vector<NewestSamples*> writers;
    for (GroupStatus* group : topic) {
        list_values_and_disposes(store, *group);
        for (WriterStatus& writer : group->writers)
            writers.push_back(&writer.newest);
    }
    std::unordered_map<std::uint64_t, const NewestSamples*> only_writer;  // null: several
    for (const NewestSamples* writer : writers) {
        for (const NewestSamples::Sample& sample : writer->compared) {
            auto& known = only_writer.try_emplace(sample.instance, writer).first->second;
            if (known != writer) known = nullptr;
        }
    }
    for (NewestSamples* writer : writers) {
        Arrival unshared = 0;
        for (const NewestSamples::Sample& sample : writer->compared) {
            if (only_writer.at(sample.instance) != nullptr && !disposes(sample.lifecycle))
                unshared = sample.arrival;
        }
        std::erase_if(writer->compared, [&](const NewestSamples::Sample& sample) {
            return only_writer.at(sample.instance) != nullptr && sample.arrival != unshared;
        });
    }
}

}  // namespace

void find_overlaps(const StoreContext& store, std::vector<GroupStatus>& groups) {
    std::map<std::string_view, std::vector<GroupStatus*>> topics;
    for (GroupStatus& group : groups) {
        if (group.meta.key.keyed && group.meta.contract.history == ContractHistory::keep_last)
            topics[group.meta.key.topic].push_back(&group);
    }
    for (const auto& [name, topic] : topics) {
        if (is_worth_comparing(topic)) compare_writers(store, topic);
    }
}

std::vector<NewestSamples> find_newest(const StoreContext& store,
                                       const Group& group,
                                       WallTime now) {
    const SegmentTable& segments = store.segments_;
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
            const Availability found = availability_in_store(store, group, index, entry, now);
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
