// Moves a group whose rule names the other storage. Jobs copy its folder there, a part each, while
// what arrives for it waits in memory and is not acknowledged, as with files that take nothing
// (GroupHealth). Then the group goes on there as it was: the same handle, writers and arrival
// numbers. One group at a time.
//
// Whatever happens, one complete folder counts (LOG-FORMAT.md, section 6): the one on disk, if
// there is one that is complete. So what is done to that one decides, and is a single step.
#pragma once

#include "store/maintenance/compactor.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>

namespace durability::store {

struct MigrationParts : StoreContext {
    const DirectoryLock& lock_;
    Quota& quota_;
    GroupHealth& health_;
    SegmentWriter& writer_;
    Compactor& compactor_;
};

class Migration : private MigrationParts {
  public:
    explicit Migration(const MigrationParts& parts) : MigrationParts(parts) {}

    void consider(GroupHandle handle) { misplaced_.insert(handle); }
    void consider_all();
    void begin(Out& out);
    // The file operations for the next job, if any. Their outcome goes to finish_step().
    [[nodiscard]] std::optional<Chore> next_step() const;
    // Returns the group if it may be written again, else null. The caller then retries its pending
    // writes.
    [[nodiscard]] Group* finish_step(const Status& outcome, Out& out);
    // Cancels the running and the pending migrations. Returns the same as finish_step().
    [[nodiscard]] Group* stop();
    void check_invariants() const;

  private:
    struct Move {
        GroupHandle group{0};
        std::string target;
        std::shared_ptr<FolderCopy> copy;
        std::string not_needed;  // the folder to remove at the end
        bool waits{false};       // its removal has failed, and waits for the next sweep
    };
    void try_move(Group& group, Out& out);
    [[nodiscard]] static Group* cancel(Group& group);
    void change_place(Group& group);
    void report_blocked(Group& group, EventKind kind, std::string reason, Fields fields, Out& out);

    std::set<GroupHandle> misplaced_;  // may belong in the other storage
    std::optional<Move> move_;
};

}  // namespace durability::store
