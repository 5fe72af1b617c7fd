// Finds out whether a reader takes datagrams of Outbox::max_local_datagram, which Fast DDS does not
// announce. Only a HEARTBEAT at the end of such a datagram names the next sample, so a request for
// that sample is the proof. Pure.
#pragma once

#include <cstdint>

namespace durability::rtps {

class DatagramProbe {
  public:
    // Does nothing after the first call. Returns whether the probe has started.
    bool start() {
        if (state_ != State::untried) return false;
        state_ = State::running;
        return true;
    }
    // For each ACKNACK while the probe runs.
    void on_answer(bool requests_next) {
        if (requests_next) {
            state_ = State::passed;
        } else if (++refusals_ == most_refusals) {
            state_ = State::failed;
        }
    }

    [[nodiscard]] bool is_running() const { return state_ == State::running; }
    [[nodiscard]] bool has_passed() const { return state_ == State::passed; }

  private:
    enum class State : std::uint8_t {
        untried,
        running,
        passed,
        failed
    };
    // An ACKNACK may answer an earlier HEARTBEAT, and may come once for each of our addresses.
    static constexpr int most_refusals = 6;

    State state_{State::untried};
    int refusals_{0};
};

}  // namespace durability::rtps
