// The rate of what a replay writer sends to one reader beyond its window: the rest of a large
// sample, or a range that the reader must have whole before it answers again (fact sheet 12.5).
#pragma once

#include "base/time.hpp"
#include "rtps/replay_pace.hpp"

#include <algorithm>
#include <cstddef>

namespace durability::rtps {

class Pacer {
  public:
    // A reader on this host has no link to congest, so it starts at the fastest rate. Other readers
    // start at the base rate, and can reach that of a gigabit link.
    explicit Pacer(bool is_on_this_host)
        : fastest_(is_on_this_host ? replay_pace::local_interval : replay_pace::gigabit_interval),
          interval_(is_on_this_host ? fastest_ : replay_pace::pace_interval) {}

    [[nodiscard]] bool allows(MonoTime now) const { return now >= std::max(next_, paused_until_); }
    // When a burst of replay_pace::paced_octets is allowed.
    [[nodiscard]] MonoTime next_burst() const {
        return std::max(after(next_, interval_), paused_until_);
    }

    // Counts octets that were sent, within the window or not. Unused time is worth one burst at
    // most, and the debt is at most one window.
    void spend(std::size_t octets, MonoTime now) {
        const MonoTime from = std::max(next_, now - interval_);
        next_ = std::min(from + time_for(octets), now + time_for(replay_pace::window));
    }

    // Allows nothing until `timeout` or resume().
    void pause(MonoTime timeout) { paused_until_ = timeout; }
    void resume() { paused_until_ = MonoTime::min(); }

    // The reader confirmed data and missed nothing.
    void speed_up() { interval_ = std::max(interval_ / 2, fastest_); }
    // The reader missed so much that its receive buffer has probably overflowed.
    void slow_down() { interval_ = std::min(interval_ * 2, replay_pace::pace_interval); }

  private:
    [[nodiscard]] Duration time_for(std::size_t octets) const {
        return interval_ * static_cast<Duration::rep>(octets) /
               static_cast<Duration::rep>(replay_pace::paced_octets);
    }

    Duration fastest_;
    Duration interval_;  // per replay_pace::paced_octets
    MonoTime next_{MonoTime::min()};
    MonoTime paused_until_{MonoTime::min()};
};

}  // namespace durability::rtps
