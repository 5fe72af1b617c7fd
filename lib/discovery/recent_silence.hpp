// The last long period in which a participant was not heard. A plain value.
#pragma once

#include "base/time.hpp"

namespace durability::discovery {

class RecentSilence {
  public:
    // The participant is heard at `now`, for the first time since `heard`. The shorter gaps between
    // its announcements do not replace a recent outage.
    void note(MonoTime heard, MonoTime now) {
        const Duration gap = now - heard;
        if (gap <= shortest || (2 * gap < until_ - since_ && now < after(until_, retention)))
            return;
        since_ = heard;
        until_ = now;
    }
    [[nodiscard]] MonoTime since() const { return since_; }
    [[nodiscard]] MonoTime until() const { return until_; }  // min(): there was no silence

  private:
    static constexpr Duration shortest = std::chrono::seconds{1};
    // Participants have discovered each other again by then.
    static constexpr Duration retention = std::chrono::seconds{15};

    MonoTime since_{MonoTime::min()};
    MonoTime until_{MonoTime::min()};
};

}  // namespace durability::discovery
