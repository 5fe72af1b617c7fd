// A time limit for library calls that block without one of their own.
#pragma once

#include "base/time.hpp"

#include <ctime>
#include <optional>

namespace durability::fleet {

// Once `limit` has passed, and while this object lives, the calling thread's blocking system calls
// fail with EINTR. Uses the signal SIGALRM.
class CallTimeout {
  public:
    explicit CallTimeout(Duration limit);
    CallTimeout(const CallTimeout&) = delete;
    CallTimeout& operator=(const CallTimeout&) = delete;
    ~CallTimeout();

    [[nodiscard]] bool has_expired() const;

  private:
    MonoTime deadline_;
    std::optional<timer_t> timer_;  // empty if the system has none left
};

}  // namespace durability::fleet
