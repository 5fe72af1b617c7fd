// Copies the pins of a member's own topics into the stream, and deletes those that an operator has
// unpinned. A pin that the store merely lacks is never deleted.
#pragma once

#include "fleet/protocol/pin_record.hpp"
#include "fleet/protocol/transfer.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::fleet {

class PinSender {
  public:
    PinSender(Context& context, PinRecord& record, Pacer& up)
        : context_(context), record_(record), up_(up) {}

    Due step(MonoTime now);

    // The place that is being written, or null.
    [[nodiscard]] const Entry* upload() const { return upload_ ? &upload_->entry() : nullptr; }
    // For how long the stream has lacked a pin.
    [[nodiscard]] std::uint64_t unsent_seconds(MonoTime now) const;

  private:
    // True if the list had to change.
    Result<bool> follow_unpins(MonoTime now);
    [[nodiscard]] bool is_unrestored(const Pin& pin) const;
    [[nodiscard]] std::vector<FeedPin> unsent() const;
    [[nodiscard]] std::string objection(const Daemon::State& state, const PinList& others) const;
    Due choose(MonoTime now);
    Status begin(MonoTime now);
    Status advance(Upload& upload, MonoTime now);
    Status commit(Entry entry, MonoTime now);
    void note_failure(const std::string& reason, MonoTime now);

    Context& context_;
    PinRecord& record_;
    Pacer& up_;
    Backoff backoff_{std::chrono::minutes{5}};  // by the pin's id
    MonoTime unsent_since_{never};
    FeedPin chosen_;
    std::optional<Upload> upload_;  // of chosen_
};

}  // namespace durability::fleet
