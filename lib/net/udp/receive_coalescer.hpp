// Decides when the loop should let datagrams accumulate before it reads them, like interrupt
// coalescing in a network driver. Waking the loop for each small datagram of a fast writer costs
// that writer a quarter of its rate, and makes each sample a batch of its own for the store.
#pragma once

#include "base/time.hpp"

#include <cstddef>

namespace durability::net {

class ReceiveCoalescer {
  public:
    // The wait before a read. A socket buffer of 212,992 B holds several milliseconds of a stream.
    static constexpr Duration delay = std::chrono::microseconds{100};

    // A socket has become readable. True if the loop should wait for `delay` first.
    [[nodiscard]] bool on_wake_up(MonoTime now) {
        const bool is_prompt = now < after(idle_since_, longest_gap);
        run_ = is_prompt && were_small_ ? run_ + 1 : 0;
        return run_ >= shortest_run;
    }
    // The wake-up has been handled.
    void on_idle(std::size_t datagrams, std::size_t octets, MonoTime now) {
        if (datagrams > 0) were_small_ = octets <= datagrams * small_datagram;
        idle_since_ = now;
    }

  private:
    // A stream is so many wake-ups in a row, each so soon after the last. Requests and their
    // answers are further apart.
    static constexpr std::size_t shortest_run = 8;
    static constexpr Duration longest_gap = std::chrono::microseconds{30};
    // A writer of larger datagrams soon waits for an acknowledgement, which must not be delayed.
    static constexpr std::size_t small_datagram = 2'048;

    MonoTime idle_since_{MonoTime::min()};
    std::size_t run_{0};
    bool were_small_{false};
};

}  // namespace durability::net
