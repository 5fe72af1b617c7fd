// Opens and removes groups.
#pragma once

#include "store/maintenance/migration.hpp"
#include "store/maintenance/writer_changes.hpp"
#include "store/operations/group_editor.hpp"
#include "store/recovery/recovery.hpp"

namespace durability::store {

struct GroupLifecycleParts {
    FileSystem& files_;
    const StoreOptions& options_;
    RecordFile& records_;
    const DirectoryLock& lock_;
    const ArrivalCounter& arrivals_;
    GroupTable& groups_;
    SegmentTable& segments_;
    Quota& quota_;
    Retirement& retirement_;
    WriterChanges& changes_;
    Migration& migration_;
    Recovery& recovery_;
    GroupEditor& editor_;
};

class GroupLifecycle : private GroupLifecycleParts {
  public:
    explicit GroupLifecycle(const GroupLifecycleParts& parts) : GroupLifecycleParts(parts) {}

    void open_group(const OpenGroup& command, Out& out);
    // Executes the OpenGroup commands that waited while the group was loading or leaving.
    void answer_waiting(Group& group, Out& out);
    void remove_group(const RemoveGroup& command, Out& out);

  private:
    Result<GroupHandle> add_group(const GroupMeta& meta, Out& out);
    void answer_opened(std::uint64_t ticket, const Group& group, Out& out) const;
};

}  // namespace durability::store
