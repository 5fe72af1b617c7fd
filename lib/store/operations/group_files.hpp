// Turns a group's deferred work into ordered file operations (checkpoint, metadata, rename,
// removals), and applies their outcome.
#pragma once

#include "store/operations/group_lifecycle.hpp"

#include <functional>
#include <utility>
#include <vector>

namespace durability::store {

struct GroupFilesParts : StoreContext {
    const ArrivalCounter& arrivals_;
    Quota& quota_;
    GroupHealth& health_;
    Compactor& compactor_;
    WriterLifecycle& writers_;
    GroupLifecycle& lifecycle_;
    WriteBuffer& buffer_;
};

class GroupFiles : private GroupFilesParts {
  public:
    explicit GroupFiles(const GroupFilesParts& parts) : GroupFilesParts(parts) {}

    [[nodiscard]] Chore plan(Group& group);
    // Only makes a new folder durable, which acknowledgements cannot wait for while the rest must.
    [[nodiscard]] Chore plan_folder(Group& group);
    // For a memory group, which needs no sync job. False after an I/O error.
    [[nodiscard]] bool run_now(Group& group, Out& out);
    // Skips the groups whose files must stay as they are.
    void run_memory_work(const std::function<bool(const Group&)>& is_held, Out& out);
    // The groups whose folders were removed since the last call.
    [[nodiscard]] std::vector<GroupHandle> take_removed_groups() {
        return std::exchange(removed_groups_, {});
    }

  private:
    // What is retained now. To be saved together with everything that was appended so far: a list
    // must not name a sample that a power cut could still take, nor leave out one that such a
    // sample replaced.
    [[nodiscard]] Buffer checkpoint_of(const Group& group) const;
    // The last steps of a plan: the removals, and the sync of the folder.
    void add_removals(Chore& chore, const Group& group, const GroupWork& work) const;
    void finish(Group& group, GroupWork work, bool swap, const Status& outcome, Out& out);

    std::vector<GroupHandle> removed_groups_;
};

}  // namespace durability::store
