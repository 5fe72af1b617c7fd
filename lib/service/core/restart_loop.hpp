// Notices that the publishers of a group end and start in quick succession, as under `respawn`. The
// wear warning names the period of these restarts.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <string>

namespace durability::service {

class RestartLoop {
  public:
    // A publisher with samples ran from `start` to `end`. `name` may be empty. An `end` of min() is
    // unknown, because the daemon has never heard the publisher.
    void note_run(const std::string& name, MonoTime start, MonoTime end) {
        // Publishers that ran side by side are no loop.
        if (start <= last_end_ || end == MonoTime::min()) return;
        if (is_over(end)) runs_ = 0;
        if (runs_++ == 0) first_end_ = end;
        last_end_ = end;
        name_ = name;
    }
    // The mean time from one end to the next. Zero: there is no loop.
    [[nodiscard]] Duration period(MonoTime now) const {
        return runs_ < fewest_runs || is_over(now) ? Duration{} : mean();
    }
    // The node or program of the last run.
    [[nodiscard]] const std::string& name() const { return name_; }

  private:
    static constexpr std::int64_t fewest_runs = 4;
    static constexpr Duration longest_period = std::chrono::minutes{5};
    // A crash may go unnoticed for the length of a lease.
    static constexpr Duration detection_delay = std::chrono::seconds{30};

    [[nodiscard]] Duration mean() const { return (last_end_ - first_end_) / (runs_ - 1); }
    [[nodiscard]] bool is_over(MonoTime now) const {
        if (runs_ == 0) return true;
        const Duration pause = now - last_end_;
        return pause > longest_period || (runs_ > 1 && pause > 3 * mean() + detection_delay);
    }

    std::int64_t runs_{0};
    MonoTime first_end_{};
    MonoTime last_end_{MonoTime::min()};
    std::string name_;
};

}  // namespace durability::service
