// The replay writers of dead daemons, as one EXCLUSIVE reader sees them. All daemons replay with
// strength 0, and a tie goes to the lower GUID. So until its lease ends, a dead daemon can own an
// instance there, and the reader acknowledges and rejects this daemon's value. Pure.
#pragma once

#include "service/core/timing.hpp"

#include <set>

namespace durability::service {

class FormerOwners {
  public:
    // A lease of such a writer ends at about that time.
    void note_lease_end(MonoTime end) { repeats_.insert(after(end, Timing::unreachable)); }
    // Whether a lease has ended since the last call, so that values must be sent again.
    [[nodiscard]] bool take_expired(MonoTime now) {
        return std::erase_if(repeats_, [now](MonoTime due) { return due <= now; }) > 0;
    }
    [[nodiscard]] MonoTime next_deadline() const {
        return repeats_.empty() ? MonoTime::max() : *repeats_.begin();
    }

  private:
    std::set<MonoTime> repeats_;
};

}  // namespace durability::service
