// The order in which the parts contribute to a sync job and learn its outcome. Store documents
// the calls.
#pragma once

#include "store/operations/write_retry.hpp"

#include <optional>

namespace durability::store {

struct SyncCycleParts {
    RecordFile& records_;
    const DirectoryLock& lock_;
    GroupTable& groups_;
    SegmentTable& segments_;
    Quota& quota_;
    GroupHealth& health_;
    SegmentWriter& writer_;
    Committer& committer_;
    Compactor& compactor_;
    Migration& migration_;
    Recovery& recovery_;
    GroupLifecycle& lifecycle_;
    GroupFiles& chores_;
    WriteRetry& retry_;
};

class SyncCycle : private SyncCycleParts {
  public:
    explicit SyncCycle(const SyncCycleParts& parts) : SyncCycleParts(parts) {}

    void settle(Out& out);
    [[nodiscard]] std::optional<SyncWork> begin_sync(Out& out, bool interval_due);
    void end_sync(SyncWork& work, Out& out);
    Status close(Out& out);

  private:
    void add_group_work(SyncWork& job, Out& out);
    void add_migration_step(SyncWork& job);
    void drop_removed_groups(Out& out);
};

}  // namespace durability::store
