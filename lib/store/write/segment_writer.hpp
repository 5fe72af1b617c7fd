// Creates segments, writes their batches, and remembers which files and folders need a sync.
#pragma once

#include "store/tables/compaction_queue.hpp"
#include "store/tables/quota.hpp"
#include "store/write/group_health.hpp"
#include "store/write/sync_work.hpp"

#include <vector>

namespace durability::store {

// The file header and metadata frames with which every segment begins.
[[nodiscard]] Buffer segment_front(const Group& group,
                                   const LogName& name,
                                   const WriterPolicies& policies,
                                   std::uint32_t salt);

struct SegmentWriterParts : StoreContext {
    Quota& quota_;
    CompactionQueue& queue_;
    GroupHealth& health_;
};

class SegmentWriter : private SegmentWriterParts {
  public:
    explicit SegmentWriter(const SegmentWriterParts& parts) : SegmentWriterParts(parts) {}

    // The segment that takes the writer's next `size` bytes, with the space reserved and the
    // segment added to the batch. Without free space the bytes wait in memory.
    [[nodiscard]] LogId segment_for(Group& group, WriterIndex index, std::uint64_t size, Out& out);
    // Makes the next segment of the writer's log: header, metadata, `content`, marks. Written; the
    // next job syncs it and the folder. Returns where `content` stands, which counts as dead.
    Result<Placements> create_segment(Group& group,
                                      WriterIndex index,
                                      const std::vector<PendingFrame>& content);
    // Where to encode a frame of the writer that needs no reserved space; flush() writes it.
    [[nodiscard]] Buffer& batch_of(Group& group, WriterIndex index, Out& out);
    void write_expiry(Group& group, WriterIndex index, Out& out);
    // Forgets the writer's sequence numbers, on disk too, so that its next samples count as new.
    void forget_numbers(Group& group, WriterIndex index, Out& out);
    void flush(Out& out);
    // For a segment whose batch the caller fills.
    void add_to_batch(LogId id);
    // Leaves out the segments of buffered groups, whose commit frames wait for the next flush.
    void write_commit_frames(Out& out);
    // The same for all segments, also those that an earlier run has left without one.
    void write_all_commit_frames(Out& out);
    // Adds commit frames to the batches of the group's segments; flush() writes them.
    void add_commit_frames(const Group& group);

    // Includes the segments of topics that do not wait for the disk.
    void mark_all_dirty();
    void mark_folder_dirty(Group& group);
    [[nodiscard]] std::vector<LogId> take_dirty_segments() { return dirty_.take_all(); }
    // Adds the folders of the job's groups; with `all`, those of all healthy groups too.
    void add_dirty_folders(SyncWork& job, bool all);
    void forget_group(GroupHandle handle) { dirty_folders_.erase(handle); }
    void check_invariants() const;

  private:
    // Whether the next frame starts a new segment. `size` is that of a sample's frame, or else 0.
    [[nodiscard]] bool is_full(const Group& group,
                               const Segment& segment,
                               std::uint64_t size) const;
    // Begins a new segment if necessary.
    [[nodiscard]] LogId active_segment(Group& group,
                                       WriterIndex index,
                                       Out& out,
                                       std::uint64_t size);
    [[nodiscard]] std::uint64_t segment_bytes(const Group& group) const;
    // A segment without a file: its frames wait in memory until the group is healed.
    [[nodiscard]] LogId add_unwritten_segment(Group& group, WriterIndex index);
    Status make_folder(Group& group);
    void mark_dirty(LogId id);

    IdSet batch_;                    // segments with encoded frames to be written
    SegmentSet touched_{segments_};  // appended to since the store was last idle
    SegmentSet dirty_{segments_};
    IdSet dirty_folders_;  // groups with file names that are not durable
};

}  // namespace durability::store
