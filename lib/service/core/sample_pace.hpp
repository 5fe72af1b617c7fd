// Tells a stream from state by the pace at which a writer's samples arrive. A burst, such as a
// writer's history, is over too soon to count.
#pragma once

#include "base/time.hpp"

#include <chrono>

namespace durability::service {

class SamplePace {
  public:
    static constexpr Duration interval = std::chrono::milliseconds{200};
    static constexpr Duration window = std::chrono::seconds{2};

    // True once samples have arrived at more than 5 Hz for 2 s.
    [[nodiscard]] bool is_stream_after_sample(MonoTime now) {
        if (now >= after(last_, interval)) steady_since_ = now;
        last_ = now;
        return now >= after(steady_since_, window);
    }

  private:
    MonoTime last_{MonoTime::min()};
    MonoTime steady_since_{};
};

}  // namespace durability::service
