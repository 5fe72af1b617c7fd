// The order in which the parts contribute to a sync job and learn its outcome. Store documents
// the calls.
#pragma once

#include "store/operations/write_retry.hpp"

#include <optional>

namespace durability::store {

class SyncCycle {
  public:
    SyncCycle(RecordFile& records,
              const DirectoryLock& lock,
              GroupTable& groups,
              SegmentTable& segments,
              Quota& quota,
              GroupHealth& health,
              SegmentWriter& writer,
              Committer& committer,
              Compactor& compactor,
              Migration& migration,
              Recovery& recovery,
              GroupLifecycle& lifecycle,
              GroupFiles& chores,
              WriteRetry& retry)
        : records_(records),
          lock_(lock),
          groups_(groups),
          segments_(segments),
          quota_(quota),
          health_(health),
          writer_(writer),
          committer_(committer),
          compactor_(compactor),
          migration_(migration),
          recovery_(recovery),
          lifecycle_(lifecycle),
          chores_(chores),
          retry_(retry) {}

    void settle(Out& out);
    [[nodiscard]] std::optional<SyncWork> begin_sync(Out& out, bool interval_due);
    void end_sync(SyncWork& work, Out& out);
    Status close(Out& out);

  private:
    void add_group_work(SyncWork& job, Out& out);
    void add_migration_step(SyncWork& job);
    void drop_removed_groups(Out& out);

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

}  // namespace durability::store
