// The liveliness lease of one EXCLUSIVE writer. Pure.
//
// Readers see a lease expire at slightly different times, and a standby may write as soon as its
// own reader does. So the lease is in doubt from the first moment at which it can have expired
// anywhere, until the writer shows a sign of life or the lease has expired here too.
#pragma once

#include "base/time.hpp"
#include "participant/writer_liveliness.hpp"

#include <chrono>
#include <cstdint>

namespace durability::service {

class OwnerLease {
  public:
    using Signs = participant::WriterLiveliness::Signs;
    // Other writers' samples wait no longer for a sign of life.
    static constexpr Duration longest_wait = std::chrono::seconds{15};

    // Without `is_own` the lease is that of the participant, and only discovery ends it.
    OwnerLease(Duration duration, bool is_own, MonoTime now);

    // The daemon has not been listening, so the signs of the next moments may be old.
    void distrust(MonoTime now);
    // True: the writer has lost its liveliness with this call.
    [[nodiscard]] bool update(const Signs& signs, MonoTime now);

    [[nodiscard]] bool is_awaited(MonoTime now) const {
        return state_ == State::in_doubt && now < after(asserted_from_, longest_wait);
    }
    // From a sign of life until the lease can have expired at some reader.
    [[nodiscard]] Duration certain_for() const;
    [[nodiscard]] MonoTime next_deadline() const { return due_; }

  private:
    enum class State : std::uint8_t {
        alive,
        in_doubt,
        expired
    };

    Duration duration_;
    bool is_own_;
    State state_{State::alive};
    MonoTime alive_at_;  // the lease runs from here at least
    // Unless alive: signs from these times on prove that the writer is.
    MonoTime asserted_from_{};
    MonoTime renewed_from_{};
    MonoTime due_;
};

}  // namespace durability::service
