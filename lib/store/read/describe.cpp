#include "store/read/describe.hpp"

#include "base/advice.hpp"
#include "store/read/find_newest.hpp"

namespace durability::store {

namespace {

GroupStatus status_of(const StoreContext& store,
                      const Group& group,
                      const CompactionQueue& queue,
                      bool disk_stuck) {
    const SegmentTable& segments = store.segments_;
    GroupStatus one;
    one.handle = group.handle;
    one.meta = group.meta;
    one.meta.storage = group.place();
    one.stays = group.stays;
    for (const auto& history : group.histories) {
        one.retained += history->index.size();
        one.instances += history->index.instance_count();
        if (one.full_at.empty()) one.full_at = limit_reached(group, *history);
    }
    const std::vector<NewestSamples> newest = find_newest(store, group, store.reporter_.now());
    for (WriterIndex place = 0; place < group.writers.size(); ++place) {
        const SourceWriter& writer = group.writers[place];
        if (!writer.in_use) continue;
        for (const LogId id : writer.logs) {
            const Segment& segment = segments[id];
            one.disk_bytes += segment.file.size();
            one.dead_bytes += segment.dead_bytes();
            one.damaged_files += segment.is_damaged() ? 1U : 0U;
            if (queue.is_scheduled(id)) ++one.compacting;
        }
        if (segments.is_leaving(writer)) continue;
        one.writers.push_back({writer.guid,
                               writer.retained,
                               writer.payload_bytes,
                               writer.known.greatest(),
                               group.on_disk() ? writer.synced : writer.known.greatest(),
                               writer.retired,
                               writer.expires,
                               newest[place]});
        one.payload_bytes += writer.payload_bytes;
    }
    one.appended = group.appended;
    one.duplicates = group.duplicates;
    one.evicted = group.evicted;
    one.refused = group.refused;
    one.trouble = group.trouble;
    if (one.trouble.empty() && disk_stuck && group.on_disk())
        one.trouble = "the disk does not respond";
    one.degraded = !one.trouble.empty();
    one.damaged_files += group.damaged_files;
    one.forbidden = group.forbidden;
    const StorageMedia& media = store.options_.media;
    const bool wears = group.on_disk() ? !media.is_store_in_memory : media.is_runtime_on_disk;
    if (wears || !media.is_store_in_memory) one.disk_written = group.wear.total();
    if (wears) one.disk_written_per_day = group.wear.per_day(store.reporter_.mono());
    if (group.is_buffered()) one.flush = group.flush.interval;
    return one;
}

}  // namespace

KnownWriter describe(const SegmentTable& segments, const SourceWriter& writer) {
    return {.source_writer = writer.guid,
            .last_safe = segments.last_durable(writer),
            .retired = writer.retired,
            .last_unregister = writer.last_unregister,
            .restarted_after = writer.restarted_after,
            .last_arrival = writer.last_seen.arrival,
            .last_written = writer.last_seen.source_timestamp,
            .retained = writer.retained};
}

OpenedGroup describe(const StoreContext& store, const Group& group) {
    const SegmentTable& segments = store.segments_;
    const bool has_unread = group.unread.has_segments() || group.unread.missing() > 0;
    OpenedGroup opened{group.handle, group.meta, {}, has_unread};
    std::vector<NewestSamples> newest(group.writers.size());
    if (group.is_loaded()) newest = find_newest(store, group, WallTime{});
    for (WriterIndex place = 0; place < group.writers.size(); ++place) {
        const SourceWriter& writer = group.writers[place];
        if (!writer.in_use || segments.is_leaving(writer)) continue;
        opened.writers.push_back(describe(segments, writer));
        if (const auto& value = newest[place].value)
            opened.writers.back().newest_value = value->arrival;
    }
    return opened;
}

SequenceNumber last_retained(const SegmentTable& segments,
                             const Group& group,
                             const SampleId& bound) {
    SequenceNumber last{};
    visit_retained(group, [&](const SampleIndex::Entry& entry, const SampleIndex& /*index*/) {
        if (entry.number <= bound.number &&
            group.writers[segments[entry.log].writer].guid == bound.writer)
            last = std::max(last, entry.number);
    });
    return last;
}

Inventory inventory_of(const StoreContext& store, const RecordFile& records) {
    Inventory inventory;
    inventory.groups.reserve(store.groups_.end_of_handles());
    for (const auto& group : store.groups_)
        inventory.groups.push_back(describe(store, *group));
    for (const auto& [key, value] : records.table()) {
        if (key.first != RecordKind::store)
            inventory.records.push_back({key.first, key.second, value});
    }
    return inventory;
}

std::vector<DomainConcern> concerns_of(const std::map<std::string, Error>& refusals,
                                       const std::vector<std::string>& unread_folders) {
    std::vector<DomainConcern> concerns;
    concerns.reserve(refusals.size() + unread_folders.size());
    for (const auto& [topic, error] : refusals) {
        concerns.push_back({topic,
                            "a version or an import waits for the disk: " + error.text(),
                            "free space or repair the disk; the daemon retries automatically"});
    }
    for (const std::string& folder : unread_folders) {
        concerns.push_back({"",
                            "The samples in " + folder + " cannot be read, and are not served.",
                            format_advice("stop the daemon and run {repair}")});
    }
    return concerns;
}

StoreStatus status_of(const StoreContext& store,
                      const CompactionQueue& queue,
                      bool disk_stuck,
                      const QueryStatus& query) {
    StoreStatus result;
    result.media = store.options_.media;
    for (const auto& group : store.groups_) {
        if (query.totals_only) break;
        if (group->is_loaded() &&
            (query.topics.empty() || std::ranges::count(query.topics, group->meta.key.topic) > 0))
            result.groups.push_back(status_of(store, *group, queue, disk_stuck));
    }
    find_overlaps(store, result.groups);
    result.highest_use = result.use = store.segments_.use();
    result.disk_bytes = store.segments_.usage().disk.files;
    result.memory_bytes = store.segments_.usage().memory.files;
    return result;
}

}  // namespace durability::store
