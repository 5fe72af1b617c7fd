// Puts the stream's pins of a member's own topics back, as pins, into a store that lacks them.
#pragma once

#include "fleet/protocol/pin_record.hpp"
#include "fleet/protocol/transfer.hpp"

namespace durability::fleet {

class PinRestorer {
  public:
    PinRestorer(Context& context, const PinRecord& record) : context_(context), record_(record) {}

    Due step(MonoTime now);

  private:
    [[nodiscard]] bool is_wanted(const Pin& pin) const;
    MonoTime choose(MonoTime now);
    void restore(const Pin& pin, ByteView file, MonoTime now);
    void note_failure(const Pin& pin, const std::string& reason, MonoTime now);

    Context& context_;
    const PinRecord& record_;
    Downloads downloads_;
    // By topic. Of the pins that a full store has refused, only the first is tried again, so that
    // they do not cross the link at each attempt.
    Backoff refusals_{std::chrono::minutes{5}};
    Backoff backoff_{std::chrono::minutes{5}};  // by the pin's id
};

}  // namespace durability::fleet
