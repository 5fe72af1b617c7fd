// Whether the daemon's own certificate and grant hold, as the wall clock moves.
#pragma once

#include "security/authentication/credentials.hpp"
#include "security/authentication/notice.hpp"

#include <optional>

namespace durability::security {

class OwnValidity {
  public:
    // So long before their end, the credentials are reported as expiring.
    static constexpr Duration warning_period = std::chrono::days{30};

    enum class Check : std::uint8_t {
        not_due,
        done,
        valid_for_the_first_time
    };
    // A clock that steps back ends nothing that is established.
    [[nodiscard]] Check check(const Credentials& credentials, Now now, Notices& notices);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }
    // Nothing: they hold.
    [[nodiscard]] const std::optional<Refusal>& refusal() const { return refusal_; }
    // Nothing: the revocation list is up to date, or there is none.
    [[nodiscard]] const std::optional<Refusal>& outdated_revocations() const {
        return outdated_revocations_;
    }

  private:
    void warn_of_expiry(const Identity& own, Now now, Notices& notices);
    void warn_of_revocations(const Credentials& credentials, Now now, Notices& notices);

    std::optional<Refusal> refusal_{Refusal{"the clock has not been read", "wait"}};
    std::optional<Refusal> outdated_revocations_;
    MonoTime due_{MonoTime::min()};
    MonoTime next_warning_{MonoTime::min()};
    MonoTime next_revocation_warning_{MonoTime::min()};
    bool was_valid_{false};
};

}  // namespace durability::security
