// Writes the pending frames of degraded groups to new segments. Decides what is written again after
// an I/O error.
#pragma once

#include "store/operations/group_files.hpp"

#include <unordered_map>
#include <vector>

namespace durability::store {

struct WriteRetryParts : StoreContext {
    RecordFile& records_;
    const DirectoryLock& lock_;
    Quota& quota_;
    CompactionQueue& queue_;
    GroupHealth& health_;
    SegmentWriter& writer_;
    Committer& committer_;
    Compactor& compactor_;
    GroupFiles& chores_;
    Evictor& evictor_;
};

class WriteRetry : private WriteRetryParts {
  public:
    explicit WriteRetry(const WriteRetryParts& parts) : WriteRetryParts(parts) {}

    // Retries memory groups now, and disk groups before the next job.
    void request(Out& out);
    void retry_disk_groups(Out& out);
    // Truncates segments, so it must not be called while a job syncs them.
    void retry_group(Group& group, Out& out);
    void add_retried_groups(SyncWork& job,
                            const std::function<bool(const Group&)>& is_held,
                            Out& out);
    // Ends the degradation of the job's retried groups, unless they failed again meanwhile.
    void finish_job(const SyncWork& work, Out& out);

  private:
    struct Place {
        LogId log{0};
        std::uint64_t offset{0};
    };
    // What could not be written to these logs, and where it stands now.
    struct Moved {
        std::vector<LogId> from;
        std::unordered_map<Arrival, Place> places;
    };

    void retry_all(StorageKind storage, Out& out);
    void finish_retry(Group& group, Out& out);
    // Copies one writer's pending frames, or with `is_empty` only its marks. An error changes
    // nothing.
    Status move_pending(Group& group, WriterIndex index, bool is_empty, Moved& moved);
    // Updates the index, and truncates the old segments of all writers.
    void finish_move(Group& group, const Moved& moved);
    void relocate(Group& group, const Moved& moved);

    bool disk_retry_due_{false};
};

}  // namespace durability::store
