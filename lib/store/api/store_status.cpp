#include "store/api/store_status.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "store/api/commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace durability::store {

TopicStatus topic_status(const GroupStatus& group) {
    TopicStatus topic;
    topic.topic = group.meta.key.topic;
    topic.type = group.meta.key.type;
    topic.keyed = group.meta.key.keyed;
    topic.partitions = group.meta.key.partitions;
    topic.representation = group.meta.key.representation;
    topic.durability = group.meta.key.durability;
    topic.is_protected = !group.meta.key.protection.is_off();
    topic.storage = group.meta.storage;
    topic.contract = group.meta.contract;
    topic.contract_source = group.meta.contract_source;
    topic.retained_samples = group.retained;
    topic.retained_bytes = group.payload_bytes;
    topic.disk_bytes = group.disk_bytes;
    topic.dead_bytes = group.dead_bytes;
    topic.compacting = group.compacting;
    topic.writers = group.writers.size();
    topic.damaged_files = group.damaged_files;
    topic.synced = std::ranges::any_of(group.writers, [](const WriterStatus& writer) {
        return writer.retained > 0 && writer.synced.value > 0;
    });
    if (!group.full_at.empty()) {
        topic.state = TopicState::full;
        topic.reason =
            fmt::format("contract.{} is reached: new samples are rejected", group.full_at);
        topic.cure = fmt::format(
            "raise contract.{} in a rule for the topic, or purge topics that you do not need",
            group.full_at);
    }
    if (group.damaged_files > 0) {
        topic.state = TopicState::damaged;
        topic.reason = fmt::format("{} of the topic {} damaged, so samples are missing",
                                   counted(group.damaged_files, "file"),
                                   group.damaged_files == 1 ? "was" : "were");
        topic.cure = format_advice("stop the daemon and run {repair}");
    }
    if (!group.forbidden.empty()) {
        topic.reason = "the samples of an unreadable file are missing: " + group.forbidden;
        topic.cure = format_advice(
            "make the daemon's user the owner of all files of the store ({chown}), then restart "
            "the daemon");
    }
    if (!group.stays.empty()) {
        const bool on_disk = group.meta.storage == StorageKind::disk;
        topic.state = TopicState::full;
        topic.reason = fmt::format("it belongs {}, and stays {}: {}",
                                   on_disk ? "in memory" : "on disk",
                                   on_disk ? "on disk" : "in memory",
                                   group.stays);
        topic.cure =
            "free space, or raise the named limit; the daemon then moves the topic automatically";
    }
    if (group.degraded) {
        topic.state = TopicState::degraded;
        topic.reason = "writing to the disk fails, and publishers wait: " + group.trouble;
        topic.cure = "free space or repair the disk; the daemon retries automatically";
    }
    topic.instances = group.instances;
    topic.stored = group.appended;
    topic.duplicates = group.duplicates;
    topic.evicted = group.evicted;
    topic.refused = group.refused;
    topic.disk_written = group.disk_written;
    topic.disk_written_per_day = group.disk_written_per_day;
    topic.flush = group.flush;
    return topic;
}

durability::WriterStatus writer_status(const GroupStatus& group, const WriterStatus& writer) {
    durability::WriterStatus status;
    status.topic = group.meta.key.topic;
    status.type = group.meta.key.type;
    status.guid = writer.source_writer;
    status.retired = writer.retired;
    status.received = status.appended = writer.appended.value;
    status.synced = status.committed = writer.synced.value;
    status.retained_samples = writer.retained;
    status.retained_bytes = writer.payload_bytes;
    return status;
}

bool has_successor(const GroupStatus& group,
                   const std::vector<GroupStatus>& all,
                   bool (*differ)(const GroupMeta&, const GroupMeta&)) {
    const auto newest_value = [](const GroupStatus& one) {
        Arrival newest = 0;
        for (const WriterStatus& writer : one.writers)
            newest = std::max(newest, writer.newest.value ? writer.newest.value->arrival : 0);
        return newest;
    };
    return std::ranges::any_of(all, [&](const GroupStatus& other) {
        return other.meta.key.topic == group.meta.key.topic &&
               other.meta.key.partitions == group.meta.key.partitions &&
               differ(group.meta, other.meta) && newest_value(other) > newest_value(group);
    });
}

InstanceStatus instance_status(const GroupMeta& meta,
                               const ListedInstance& instance,
                               std::string key) {
    InstanceStatus status;
    status.topic = meta.key.topic;
    status.type = meta.key.type;
    status.key = std::move(key);
    if (instance.key) status.key_hash = to_hex(instance.key->hash);
    status.state = name(instance.state);
    status.samples = instance.values;
    status.operations = instance.operations;
    status.writers = instance.writers;
    status.received_ns = instance.received.time_since_epoch().count();
    return status;
}

}  // namespace durability::store
