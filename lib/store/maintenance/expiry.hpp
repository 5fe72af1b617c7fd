// Finds the writers, instances and samples that have expired.
//
// Only what has certainly expired is deleted (StoreClock). What seems to have expired while the
// machine was off, by a clock that nobody vouches for, is withheld from readers. It returns if the
// clock is set back.
#pragma once

#include "store/maintenance/writer_lifecycle.hpp"

namespace durability::store {

struct ExpiryParts : StoreContext {
    StoreClock& clock_;
    CompactionQueue& queue_;
    Evictor& evictor_;
    WriteBuffer& buffer_;
    WriterLifecycle& writers_;
};

class Expiry : private ExpiryParts {
  public:
    explicit Expiry(const ExpiryParts& parts) : ExpiryParts(parts) {}

    void follow_clock(const Sweep& command);
    void sweep(const Sweep& command, Out& out);
    void release(const ReleaseDisposes& command, Out& out);

  private:
    void sweep(Group& group, WallTime now, Out& out);
    void sweep_group(Group& group, WallTime now);
    void expire_due_writers(Group& group);
    // Whether the instance is disposed and has no writer. While it has one, its delay starts anew.
    [[nodiscard]] bool is_left_disposed(const Group& group,
                                        const InstanceKey& key,
                                        History::Ending& ending,
                                        WallTime now) const;
    // Purges the instance if it is due. False: the ending must be judged again by a later sweep.
    [[nodiscard]] bool settle_ending(Group& group,
                                     History& history,
                                     History::Ending& ending,
                                     WallTime now);
    // These three leave what they evict in Evictor::pending().
    void purge_ended_instances(Group& group, History& history, WallTime now);
    void purge_lifespan(Group& group, WallTime now);
    void purge_aged(Group& group, History& history);
};

}  // namespace durability::store
