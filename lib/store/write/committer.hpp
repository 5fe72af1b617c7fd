// Decides what is durable. It alone reports commit watermarks (Committed), which become
// acknowledgements.
#pragma once

#include "store/tables/arrival_counter.hpp"
#include "store/write/segment_writer.hpp"

#include <set>
#include <span>
#include <vector>

namespace durability::store {

struct CommitterParts : StoreContext {
    RecordFile& records_;
    RecentFile& recent_;
    const DirectoryLock& lock_;
    const ArrivalCounter& arrivals_;
    GroupHealth& health_;
    SegmentWriter& writer_;
    CompactionQueue& queue_;
};

class Committer : private CommitterParts {
  public:
    explicit Committer(const CommitterParts& parts) : CommitterParts(parts) {}

    // The number is committed once all that the group has appended so far is durable.
    void add_watermark(Group& group, const Guid& writer, SequenceNumber number);
    // For a writer that restarts its numbering; covers the running job too.
    void cancel_watermarks(Group& group, const Guid& writer);
    void report_when_durable(Group& group, Event event);
    // For a group that is no longer degraded.
    void resume_commits(const Group& group);
    void save_record(SaveRecord command, Out& out);
    void sync_records(std::uint64_t ticket) { record_tickets_.insert(ticket); }
    // Commits the groups that do not wait for a sync.
    void commit_written(Out& out);

    // Whether the next job takes all dirty segments, or only those that file operations depend on.
    [[nodiscard]] bool must_sync_all(bool interval_due) const;
    [[nodiscard]] SyncWork new_job() const;
    void add_files_of(SyncWork& job, Group& group, Out& out);
    // Adds dirty segments, folders, records and watermarks.
    void complete_job(SyncWork& job, bool all, Out& out);
    void take_watermarks(SyncWork& job, Out& out);
    // Notes what the job has synced, and degrades the groups for which it failed.
    void apply_outcome(SyncWork& work, Out& out);
    // Follows apply_outcome(). The watermarks of degraded groups keep waiting.
    void commit_job(SyncWork& work, Out& out);

    void on_slow_disk(bool stuck, Out& out);
    // From now on each segment is synced itself.
    void close_write_ahead_log() {
        is_closing_ = true;
        recent_.close();
    }
    void forget_group(GroupHandle handle) { std::erase(waiting_groups_, handle); }
    [[nodiscard]] bool is_disk_stuck() const { return disk_stuck_; }
    [[nodiscard]] std::uint64_t failed_syncs() const { return failed_syncs_; }
    void check_invariants() const;

  private:
    void add_file(SyncWork& job, LogId id, Out& out);
    void drain_write_ahead_log(SyncWork& job, Out& out);
    void add_dirty_segments(SyncWork& job, Out& out);
    void write_ahead(SyncWork& job, std::span<SyncWork::Item> items);
    void add_records(SyncWork& job, Out& out);
    void answer_records(const std::set<std::uint64_t>& tickets, const Status& outcome, Out& out);
    void apply_item(const SyncWork& work,
                    SyncWork::Item& item,
                    std::vector<LogId>& repeating,
                    Out& out);
    void commit(std::vector<Uncommitted> groups, Out& out) const;
    void count_wear(const SyncWork& work);
    // Whether the samples in the writer's older segments are synced.
    [[nodiscard]] bool is_durable_before(const SourceWriter& writer, LogId segment) const;
    [[nodiscard]] bool is_durable_before(const Group& group, Arrival arrival) const;

    std::vector<GroupHandle> waiting_groups_;  // with watermarks or events to commit
    std::vector<LogId> written_ahead_;  // segments with bytes in recent.log; some are synced by now
    std::set<std::uint64_t> record_tickets_;  // of SaveRecord commands that wait for a sync
    // Transport writers that restarted their numbering during the job, whose watermarks are void.
    std::vector<TransportWriter> restarted_in_job_;
    std::uint64_t failed_syncs_{0};
    bool disk_stuck_{false};
    bool is_closing_{false};
};

}  // namespace durability::store
