// What had arrived at a time of the last minutes: who was lost at that time has had no more. Plain
// values, no clock.
#pragma once

#include "base/time.hpp"
#include "model/sample.hpp"

#include <cstddef>
#include <deque>

namespace durability::service {

class ArrivalClock {
  public:
    // `last` is the last arrival by now.
    void note(Arrival last, MonoTime now);
    // The last arrival that is known to have come by then; before the first note, that of it.
    [[nodiscard]] Arrival at(MonoTime time) const;
    // What writers had kept for the daemon's start. It arrives in the order of their discovery.
    [[nodiscard]] ArrivalRange backlog() const { return {at(MonoTime::min()) + 1, backlog_}; }

  private:
    static constexpr Duration precision = std::chrono::milliseconds{10};
    static constexpr std::size_t most_notes = 512;
    struct Note {
        MonoTime time{};
        Arrival last{0};
    };
    std::deque<Note> notes_;  // ascending
    Arrival backlog_{0};
};

}  // namespace durability::service
