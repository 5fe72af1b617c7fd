// The rows of the store's tables: histories, writers, groups, logs. Private to the store.
#pragma once

#include "base/time.hpp"
#include "durability/event.hpp"
#include "store/api/commands.hpp"
#include "store/api/key_finder.hpp"
#include "store/index/deferred_input.hpp"
#include "store/index/ownership.hpp"
#include "store/index/retention.hpp"
#include "store/log/dedup.hpp"
#include "store/log/folder_copy.hpp"
#include "store/log/layout.hpp"
#include "store/log/log_file.hpp"
#include "store/log/segment_index.hpp"
#include "store/log/writer_policies.hpp"
#include "store/tables/store_clock.hpp"
#include "store/tables/unread_samples.hpp"
#include "store/tables/wear_meter.hpp"

#include <algorithm>
#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace durability::store {

using WriterIndex = std::uint32_t;

// What the limits count over: all writers of a group, or one of them (Contract::scope).
struct History {
    explicit History(bool keyed) : index(keyed) {}
    // A stored dispose or unregister, from which an instance's delay counts while it is the newest
    // sample of the instance.
    struct Ending {
        SampleIndex::InstanceId instance{0};
        Arrival arrival{0};
        Date since{};
    };
    // What arrived before `arrival` was received at `since` or earlier. About a hundred of these
    // divide Contract::max_age; without one there are none.
    struct AgeMark {
        Arrival arrival{0};
        WallTime since{};
    };
    void note_received(Arrival arrival, WallTime received, Duration max_age);
    void note_ending(const InstanceKey& key, Arrival arrival, const Date& since);

    SampleIndex index;
    std::vector<Ending> endings;  // by arrival
    std::deque<AgeMark> ages;
    AgeMark newest;  // the mark that the next sample may set
    LastRejection rejection;
    Arrival overdue_before{0};  // older samples seem to exceed max_age, and are withheld (Expiry)
};

struct SourceWriter {
    Guid guid;
    NumberSet known;             // numbers that are, or once were, stored or refused
    std::vector<LogId> logs;     // ascending segments
    std::vector<LogId> buffers;  // ascending segments in the write buffer
    // The least number among its samples that only the write buffer has.
    std::optional<SequenceNumber> first_buffered;
    std::uint32_t next_segment{1};
    std::uint32_t history{0};
    Arrival first_arrival{0};  // of its oldest frame that this run has seen; 0: none
    bool in_use{true};         // false: a free place in the table
    bool leaving{false};       // its history has expired; its logs wait to be removed
    bool retired{false};
    bool cannot_return{false};  // WriterGone::is_final of a retired writer. Not stored.
    bool is_overdue{false};  // its date seems to have come, and its samples are withheld (Expiry)
    Arrival ended_in{0};     // Date::arrival of its end
    WallTime expires{WallTime::max()};
    Duration delay{};
    std::uint64_t retained{0};
    std::uint64_t payload_bytes{0};
    SequenceNumber last_unregister;  // the greatest number of such an operation
    SequenceNumber passed;           // the greatest that it sent and that needs no storing
    SequenceNumber synced;           // everything known up to it was on disk together
    WriterPolicies policies;
    ReplacedInstances replaced;
    // When the state that it holds began: with its first sample, with that of a predecessor whose
    // values it repeats, or when its map last shrank. See VersionSummary::lifetime.
    WallTime state_since{};
    std::uint64_t shrunk_from{0};  // the payload size of its map before that; written by Takeovers

    [[nodiscard]] ExpiryFrame expiry() const { return {retired, expires, delay, ended_in}; }
    // What a marks frame on disk may say.
    [[nodiscard]] NumberSet flushed_numbers() const {
        return first_buffered ? known.below(*first_buffered) : known;
    }

    void note_arrival(Arrival arrival, WallTime received) {
        if (first_arrival != 0) return;
        first_arrival = arrival;
        state_since = received;
    }
    // Of a writer that only another daemon has discovered: its OWNERSHIP_STRENGTH. Not stored.
    std::optional<std::int32_t> copied_strength{};
    [[nodiscard]] std::optional<std::int32_t> known_strength() const {
        return policies.qos() ? policies.qos()->ownership_strength : copied_strength;
    }
    // The last sample that was stored or has lost, also if it is no longer retained.
    SampleIndex::Entry last_seen{};
    Arrival restarted_after{0};  // see KnownWriter
    // The last sample that came from a backlog, with a verified clock. Not stored.
    Arrival last_backlog{0};
    // Makes the sample's number known.
    void note_number(const SampleIndex::Entry& sample) {
        known.insert(sample.number);
        if (sample.number <= last_seen.number && sample.arrival > last_seen.arrival &&
            sample.source_timestamp > last_seen.source_timestamp)
            restarted_after = last_seen.arrival;
        last_seen = sample;
        if (is_unregister(sample.flags)) last_unregister = std::max(last_unregister, sample.number);
    }
};

// A writer between ResumeWriter and WriterGone. It becomes a SourceWriter with its first sample.
struct LiveWriter {
    std::optional<WriterQos> qos;  // for that SourceWriter to begin with
    bool is_matched{false};        // the service reads the writer itself, not only a relay
    ReplacedInstances replaced{};  // in the group from which the writer has moved
};

// What has changed in a group without a file saying so yet: done by one Chore, in this order.
struct GroupWork {
    using Answer = std::function<void(const Status& outcome, std::vector<Completion>& out)>;
    struct Expired {
        WriterIndex writer{0};
        Guid guid;
        std::uint64_t samples{0};
    };
    bool make_folder{false};  // it was made, and has to last
    bool checkpoint{false};
    bool meta{false};
    bool put_away{false};         // logs that were set aside: what they hold was purged
    bool remove{false};           // the group itself goes, and its folder
    std::vector<LogId> obsolete;  // logs to be removed
    std::vector<Expired> expired;
    std::vector<Answer> answers;  // to whom asked for it
};

// How far a group is on its way to the other storage.
enum class MoveStage : std::uint8_t {
    none,
    copying,
    deciding,  // everything is there: the next job puts one folder in the place of the other
    clearing,  // the group goes on; the folder that it does not need is removed
};

// Written by WriteBuffer alone.
struct FlushState {
    Duration interval{};        // see OpenGroup::flush
    Arrival first_buffered{0};  // no older sample is in the write buffer alone; 0: none is
};

// Written by Evictor alone.
struct Replacements {
    Arrival newest{0};  // the last sample that has evicted another
    // The last one whose victims count as dead. Before it is on disk, no frame may be removed.
    Arrival newest_released{0};
    std::uint64_t held_bytes{0};  // of Segment::replaced
};

struct Group {
    explicit Group(StorageKind place = StorageKind::disk) : place_(place) {}

    enum class Phase : std::uint8_t {
        loading,  // found at the start; its segments are still to be read
        open,
        leaving,  // its folder is being removed
    };
    enum class Health : std::uint8_t {
        healthy,
        degraded,  // its files take no writes, and new samples wait in memory
        healing,   // degraded, but written again: the next job decides
    };
    GroupHandle handle{0};
    GroupMeta meta;
    GroupHash hash{};
    KeyFinder keys;     // empty: keys are known as received only
    std::string stays;  // why it cannot go there; see Migration
    std::string folder;
    std::vector<std::unique_ptr<History>> histories;
    std::vector<SourceWriter> writers;
    std::unordered_map<Guid, WriterIndex> by_guid;
    std::vector<WriterIndex> free_writers;  // places in the table
    std::unordered_map<Guid, LiveWriter> live_writers;
    Ownership ownership;
    DeferredInput deferred;
    // Where writers go on that have files in the folder which are not served: these keep their
    // names.
    std::unordered_map<Guid, std::uint32_t> taken_segments;
    UnreadSamples unread;
    FlushState flush;
    Replacements replacements;
    WearMeter wear;
    std::vector<Committed::Mark> waiting;  // marks of appends that are not known to be safe
    std::vector<Event> reports;            // given with the marks
    GroupWork work;
    bool has_folder{false};  // made with the first log; until then nothing is on disk
    Phase phase{Phase::open};
    std::vector<OpenGroup> opening;  // commands that wait while it is loading or leaving
    MoveStage move_stage{MoveStage::none};
    Health health{Health::healthy};
    bool lacks_space{false};  // it is degraded only because the disk is full down to the reserve
    std::string trouble;      // why; empty: it is being moved
    std::uint64_t damaged_files{0};  // that await repair, as they were found at the start
    std::uint64_t set_aside{0};      // of these: logs that have another name now
    std::string forbidden;           // why one of these may not be read; empty: all may
    std::uint64_t unsafe_bytes{0};   // of LogFile::pending()
    std::uint64_t appended{0};
    std::uint64_t duplicates{0};
    std::uint64_t evicted{0};
    std::vector<LimitCount> refused;  // by limit; few
    std::uint32_t puts{0};            // that are about to give it samples
    bool is_being_replaced{false};    // the running job commits a put, which has its own checkpoint
    bool is_withheld{false};          // see WithholdGroup
    bool key_unresolved_told{false};
    bool has_dropped{false};      // see SamplesStored
    bool lacks_rule{false};       // see OpenGroup; set by SegmentTable
    Arrival released_through{0};  // see ReleaseDisposes
    Arrival held_through{0};      // see DisposesHeld; 0: none waits
    WriterIndex last_writer{0};   // samples of one writer come in rows
    // Where it is; meta.storage is where it belongs.
    [[nodiscard]] StorageKind place() const { return place_; }
    [[nodiscard]] bool on_disk() const { return place_ == StorageKind::disk; }
    // Whether its samples are committed in the write buffer.
    [[nodiscard]] bool is_buffered() const {
        return flush.interval > Duration::zero() && on_disk() && meta.storage == place_ &&
               meta.contract.history == ContractHistory::keep_last &&
               move_stage != MoveStage::copying && move_stage != MoveStage::deciding;
    }
    [[nodiscard]] bool is_loaded() const { return phase != Phase::loading; }
    [[nodiscard]] bool is_leaving() const { return phase == Phase::leaving; }
    [[nodiscard]] bool is_degraded() const { return health != Health::healthy; }
    [[nodiscard]] bool is_healing() const { return health == Health::healing; }

  private:
    friend class GroupTable;
    StorageKind place_;
};

// Arrival numbers of samples, ascending, with the offsets of their frames in one file.
using Placements = std::vector<std::pair<Arrival, std::uint64_t>>;

// An evicted sample that the disk keeps until the samples that replace it are there too.
struct ReplacedFrame {
    SampleIndex::Entry entry;
    std::optional<KeyHash> instance{};
    bool is_removed{false};  // by a purge or by expiry
};

struct Segment {
    LogFile file;
    GroupHandle group;
    WriterIndex writer;
    std::uint64_t generation;       // tells it from another that has its id later
    std::uint64_t serial;           // changes also when its file is replaced
    StorageKind storage;            // where its file is
    bool is_buffer;                 // of the write buffer, so its group is on disk
    std::uint64_t sample_bytes{0};  // frames of all samples in it
    std::uint64_t live_bytes{0};    // of those that are retained
    std::uint64_t live_frames{0};
    // Frames of older segments that stand in this one too, until those are known to be safe.
    Placements copies{};
    std::vector<ReplacedFrame> replaced{};  // they count as live; written by Evictor
    [[nodiscard]] bool has_copy_of(Arrival arrival) const {
        return std::ranges::binary_search(
            copies, arrival, {}, [](const auto& copy) { return copy.first; });
    }
    bool unreadable{false};  // a read has found damage: compaction leaves it alone
    // The same for a snapshot, which another thread may read. Null until the first one.
    std::shared_ptr<std::atomic_flag> failed_snapshot{};
    [[nodiscard]] bool is_damaged() const {
        return unreadable || (failed_snapshot && failed_snapshot->test());
    }
    IndexExtent index{};           // set by recovery, and then by Indexer, like the next two
    bool is_unchecked{false};      // the start has taken frames from the index
    bool is_index_refused{false};  // by the disk, in this run
    bool obsolete{false};          // waits to be removed: on the list of the group's work
    bool in_job{false};            // a job that runs syncs it
    [[nodiscard]] std::uint64_t dead_bytes() const { return sample_bytes - live_bytes; }
};

}  // namespace durability::store
