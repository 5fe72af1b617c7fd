// Finds the writers, instances and samples that have expired.
//
// Dates are wall-clock dates, because they outlive the process, and the wall clock of a robot may
// be wrong. So: a date this process computed is moved along when the clock is seen to step
// (Sweep::mono). A date found in a file says nothing when its delay began before there were stores.
// One further away than its delay is shortened to it, by a clock that is not before the newest time
// stamp found in the store. Each is also reached when this process has run for the whole delay, so
// that nothing is kept for ever.
#pragma once

#include "store/maintenance/writer_lifecycle.hpp"

#include <optional>

namespace durability::store {

struct ExpiryParts : StoreContext {
    const ArrivalCounter& arrivals_;
    Evictor& evictor_;
    SegmentWriter& writer_;
    WriterLifecycle& writers_;
};

class Expiry : private ExpiryParts {
  public:
    explicit Expiry(const ExpiryParts& parts) : ExpiryParts(parts) {}

    // Detects a step of the wall clock, and moves the dates of this run along.
    void follow_clock(const Sweep& command, Out& out);
    void sweep(const Sweep& command, Out& out);

  private:
    void expire_due_writers(Group& group, const Sweep& command);
    [[nodiscard]] bool is_due(SourceWriter& writer, const Sweep& command);
    // `delay` has passed since a date of this run (see Ending::this_run) or of an earlier one.
    [[nodiscard]] bool has_passed(WallTime since,
                                  Duration delay,
                                  bool this_run,
                                  const Sweep& command) const;
    // Whether the instance is disposed and has no writer. While it has one, its delay starts anew.
    [[nodiscard]] bool is_left_disposed(const Group& group,
                                        const InstanceKey& key,
                                        History::Ending& ending,
                                        WallTime now) const;
    // These three leave what they evict in Evictor::pending().
    void purge_ended_instances(Group& group, History& history, const Sweep& command);
    void purge_lifespan(Group& group, WallTime now);
    void purge_aged(Group& group, History& history, const Sweep& command);

    std::optional<Now> last_sweep_;
    MonoTime first_sweep_{};  // valid once last_sweep_ is set
};

}  // namespace durability::store
