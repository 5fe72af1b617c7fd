// Decides when a discovery server's port has been open long enough for a first announcement.
//
// A server of Fast DDS 3.0.0 to 3.1.2, 3.2.0 or 3.2.1 aborts on an announcement that arrives in the
// first milliseconds after it has opened its port. A server sends nothing to an unknown client, so
// the only evidence of its start is a probe that brings no ICMP error. A state machine without I/O.
#pragma once

#include "base/time.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace durability::discovery {

class ServerPortProbe {
  public:
    // True if the caller has to send a probe now.
    [[nodiscard]] bool tick(MonoTime now) {
        if (now < next_deadline()) return false;
        if (state_ == State::probed) {
            state_ = State::open;
            return false;
        }
        state_ = State::probed;
        probed_ = now;
        retry_delay_ = std::clamp(2 * retry_delay_, server_startup_time, max_retry_delay);
        return true;
    }
    void on_refused() { state_ = State::closed; }

    [[nodiscard]] bool is_open() const { return state_ == State::open; }
    [[nodiscard]] MonoTime next_deadline() const {
        if (is_open()) return MonoTime::max();
        return after(probed_, state_ == State::probed ? server_startup_time : retry_delay_);
    }

  private:
    enum class State : std::uint8_t {
        closed,
        probed,
        open
    };
    static constexpr Duration server_startup_time = std::chrono::milliseconds{250};
    // Linux sends another host one ICMP error per second.
    static constexpr Duration max_retry_delay = std::chrono::seconds{1};

    State state_{State::closed};
    MonoTime probed_{MonoTime::min()};
    Duration retry_delay_{};
};

}  // namespace durability::discovery
