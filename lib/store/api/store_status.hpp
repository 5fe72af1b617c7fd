// What the store holds, as a value: for status, topics, writers and metrics.
#pragma once

#include "model/group.hpp"
#include "model/sample.hpp"
#include "model/status.hpp"
#include "store/api/newest_samples.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace durability::store {

struct ListedInstance;

struct WriterStatus {
    Guid source_writer;
    std::uint64_t retained{0};
    std::uint64_t payload_bytes{0};  // of retained samples
    SequenceNumber appended;         // greatest number ever stored
    // Greatest number known to be safe on the topic's medium: after an fdatasync, or, in a memory
    // folder, after the write. Never ahead of `appended`; under SyncPolicy::none it moves only when
    // a log is rewritten.
    SequenceNumber synced;
    bool retired{false};
    WallTime expires{WallTime::max()};  // meaningful when retired; max(): never
    NewestSamples newest{};
};

struct GroupStatus {
    GroupHandle handle{0};
    GroupMeta meta;
    std::uint64_t retained{0};
    std::uint64_t instances{0};
    std::uint64_t payload_bytes{0};
    std::uint64_t disk_bytes{0};      // size of all files of the group
    std::uint64_t dead_bytes{0};      // of these, frames no longer retained
    std::uint64_t compacting{0};      // logs that wait to be rewritten, or are
    std::uint64_t appended{0};        // samples stored since start
    std::uint64_t duplicates{0};      // samples not stored because they already were, since start
    std::uint64_t evicted{0};         // since start
    std::vector<LimitCount> refused;  // since start
    std::string full_at;  // the limit of the contract that rejects samples now; empty: none
    bool degraded{false};
    std::string trouble;             // why it is degraded
    std::string stays;               // why it cannot go to the storage that it belongs in
    std::uint64_t damaged_files{0};  // set aside, or left alone where they cannot be read
    std::string forbidden;           // why one of these may not be read; empty: all may
    std::vector<WriterStatus> writers;
    std::uint64_t disk_written{0};  // see TopicStatus, as for the next two
    std::uint64_t disk_written_per_day{0};
    Duration flush{};
};

// What the limits over all topics bound.
struct StoreUse {
    std::uint64_t samples{0};
    std::uint64_t bytes_disk{0};    // of frames of retained samples
    std::uint64_t bytes_memory{0};  // likewise
    std::uint64_t retired_writers{0};
    std::uint64_t open_files{0};
    std::uint64_t uncommitted_bytes{0};

    void raise_to(const StoreUse& other) {
        for (const auto member : {&StoreUse::samples,
                                  &StoreUse::bytes_disk,
                                  &StoreUse::bytes_memory,
                                  &StoreUse::retired_writers,
                                  &StoreUse::open_files,
                                  &StoreUse::uncommitted_bytes})
            this->*member = std::max(this->*member, other.*member);
    }
};

struct StoreStatus {
    std::vector<GroupStatus> groups;
    StorageMedia media{};
    StoreUse use;
    StoreUse highest_use;           // since start
    std::uint64_t disk_bytes{0};    // files in the disk folder
    std::uint64_t memory_bytes{0};  // files in the memory folder
    std::uint64_t failed_syncs{0};  // since start
    std::uint64_t compactions{0};
    std::vector<MapVersion> map_versions{};
    std::vector<DamagedVersion> damaged_versions{};
    std::optional<DiskSpace> disk_space{};
    std::vector<DomainConcern> concerns{};
};

// What the store alone knows of a topic and of a writer, in the form that status, topics and
// writers show; readers, liveness and losses are the service's to add. Pure.
[[nodiscard]] TopicStatus topic_status(const GroupStatus& group);
[[nodiscard]] durability::WriterStatus writer_status(const GroupStatus& group,
                                                     const WriterStatus& writer);

// Whether a group of the same topic and partitions has a later value, and `differ` holds for the
// metadata of the two.
[[nodiscard]] bool has_successor(const GroupStatus& group,
                                 const std::vector<GroupStatus>& all,
                                 bool (*differ)(const GroupMeta&, const GroupMeta&));

// `key`: the readable form, where there is one.
[[nodiscard]] InstanceStatus instance_status(const GroupMeta& meta,
                                             const ListedInstance& instance,
                                             std::string key);

}  // namespace durability::store
