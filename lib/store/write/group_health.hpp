// Tracks the degraded groups. Their files take no writes, so new samples wait in memory,
// unacknowledged.
#pragma once

#include "store/log/directory_lock.hpp"
#include "store/log/recent_file.hpp"
#include "store/log/record_file.hpp"
#include "store/tables/segment_table.hpp"

#include <string>
#include <vector>

namespace durability::store {

struct GroupHealthParts : StoreContext {
    RecordFile& records_;
    RecentFile& recent_;
    DirectoryLock& lock_;
};

class GroupHealth : private GroupHealthParts {
  public:
    explicit GroupHealth(const GroupHealthParts& parts) : GroupHealthParts(parts) {}

    void degrade(Group& group, const Error& error, Out& out);
    // The same because of the reserve of free space; see Group::lacks_space.
    void degrade_for_space(Group& group, const Error& error, Out& out);
    // Degrades the group without an error or an event.
    void suspend(Group& group);
    // The pending frames of a degraded group were written again, and the next job syncs them.
    static void set_healing(Group& group) { group.health = Group::Health::healing; }
    void set_healthy(Group& group, Out& out);
    // Degrades the groups of SegmentTable::take_failures().
    void report_failures(Out& out);
    // Calls lose() if a directory or records.log is no longer in place.
    void check_folders(Out& out);
    // Degrades all groups for good, and reports StoreLost.
    void lose(const std::string& folder, const std::string& reason, Out& out);
    [[nodiscard]] const std::vector<GroupHandle>& degraded_groups() const { return degraded_; }
    void forget_group(GroupHandle handle) { std::erase(degraded_, handle); }
    void check_invariants() const;

  private:
    std::vector<GroupHandle> degraded_;
};

}  // namespace durability::store
