#include "store/read/describe.hpp"

namespace durability::store {

namespace {

// The limit at which the history rejects samples now; empty when there is none.
std::string_view limit_reached(const Group& group, const History& history) {
    const auto index = find_index(group, history.rejection.writer());
    const SourceWriter* const writer = index ? &group.writers[*index] : nullptr;
    const bool has_ended = writer == nullptr || writer->retired;
    if (has_ended && group.meta.contract.scope != ContractScope::topic) return {};
    const Contract contract =
        has_ended ? group.meta.contract : writer->policies.contract(group.meta);
    return history.rejection.retry(history.index, contract, history.newest.arrival);
}

GroupStatus status_of(const SegmentTable& segments,
                      const Group& group,
                      const CompactionQueue& queue,
                      bool disk_stuck) {
    GroupStatus one;
    one.handle = group.handle;
    one.meta = group.meta;
    one.meta.storage = group.place;
    one.stays = group.stays;
    for (const auto& history : group.histories) {
        one.retained += history->index.size();
        one.instances += history->index.instance_count();
        if (one.full_at.empty()) one.full_at = limit_reached(group, *history);
    }
    for (const SourceWriter& writer : group.writers) {
        if (!writer.in_use) continue;
        for (const LogId id : writer.logs) {
            const Segment& segment = segments[id];
            one.disk_bytes += segment.file.size();
            one.dead_bytes += segment.dead_bytes();
            one.damaged_files += segment.unreadable ? 1U : 0U;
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
                               writer.rejected});
        one.payload_bytes += writer.payload_bytes;
    }
    one.appended = group.appended;
    one.duplicates = group.duplicates;
    one.evicted = group.evicted;
    one.refused = group.refused;
    one.trouble = group.trouble;
    if (one.trouble.empty() && disk_stuck && group.on_disk()) one.trouble = "the disk is silent";
    one.degraded = !one.trouble.empty();
    one.damaged_files += group.damaged_files;
    one.forbidden = group.forbidden;
    return one;
}

}  // namespace

KnownWriter describe(const SegmentTable& segments, const SourceWriter& writer) {
    return {writer.guid, segments.last_durable(writer), writer.retired, writer.last_unregister};
}

OpenedGroup describe(const SegmentTable& segments, const Group& group) {
    OpenedGroup opened{group.handle, group.meta, {}};
    for (const SourceWriter& writer : group.writers) {
        if (!writer.in_use || segments.is_leaving(writer)) continue;
        opened.writers.push_back(describe(segments, writer));
    }
    return opened;
}

Inventory inventory_of(const StoreContext& store, const RecordFile& records) {
    Inventory inventory;
    inventory.groups.reserve(store.groups_.end_of_handles());
    for (const auto& group : store.groups_)
        inventory.groups.push_back(describe(store.segments_, *group));
    for (const auto& [key, value] : records.table()) {
        if (key.first != RecordKind::store)
            inventory.records.push_back({key.first, key.second, value});
    }
    return inventory;
}

StoreStatus status_of(const StoreContext& store,
                      const CompactionQueue& queue,
                      bool disk_stuck,
                      bool totals_only) {
    StoreStatus result;
    for (const auto& group : store.groups_) {
        if (totals_only) break;
        if (group->is_loaded())
            result.groups.push_back(status_of(store.segments_, *group, queue, disk_stuck));
    }
    result.highest_use = result.use = store.segments_.use();
    result.disk_bytes = store.segments_.usage().disk.files;
    result.memory_bytes = store.segments_.usage().memory.files;
    return result;
}

}  // namespace durability::store
