// How often this host's sockets are listed to find nodes without multicast. The kernel reports no
// event when a port is bound, and each listing wakes the daemon. No sockets, no clock.
#pragma once

#include "base/time.hpp"

#include <algorithm>

namespace durability::discovery {

class SocketPollPace {
  public:
    static constexpr Duration shortest_period = std::chrono::milliseconds{100};
    static constexpr Duration longest_period = std::chrono::seconds{1};

    explicit SocketPollPace(MonoTime start) : changed_(start) {}

    // Nodes start in bursts, so a change is often followed by another.
    void on_change(MonoTime now) { changed_ = now; }
    // Such a node can crash and be started again at any time, so the period stays short for good.
    void on_node_without_multicast() { is_needed_ = true; }
    [[nodiscard]] bool is_needed() const { return is_needed_; }

    // A tenth of the time since the last change.
    [[nodiscard]] Duration period(MonoTime now) const {
        return is_needed_ ? shortest_period
                          : std::clamp((now - changed_) / 10, shortest_period, longest_period);
    }

  private:
    MonoTime changed_;
    bool is_needed_{false};
};

}  // namespace durability::discovery
