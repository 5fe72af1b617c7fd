// Opens and removes groups.
#pragma once

#include "store/maintenance/migration.hpp"
#include "store/maintenance/writer_lifecycle.hpp"
#include "store/operations/group_editor.hpp"
#include "store/recovery/recovery.hpp"

namespace durability::store {

struct GroupLifecycleParts : StoreContext {
    RecordFile& records_;
    const DirectoryLock& lock_;
    const ArrivalCounter& arrivals_;
    Quota& quota_;
    WriterLifecycle& writers_;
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
