// A computer that was another member still has that member's state. It is neither served nor sent
// under the new name: the link empties those topics, which leaves their state as a local version.
#pragma once

#include "fleet/protocol/context.hpp"
#include "fleet/protocol/pin_record.hpp"

namespace durability::fleet {

// What the store has from the time of `former`, which is its ledger under another name.
[[nodiscard]] Leftovers find_leftovers(const Ledger& former,
                                       const Feed& feed,
                                       const Policy& policy);

class LeftoverRemover {
  public:
    LeftoverRemover(Context& context, const PinRecord& record)
        : context_(context), record_(record) {}

    // Needs no connection to the server.
    Due step(MonoTime now);

  private:
    // False: a live publisher still holds the state.
    Result<bool> remove(const std::string& topic, LeftoverTopic& leftover);
    void release_pins();

    Context& context_;
    const PinRecord& record_;
    Backoff backoff_{std::chrono::seconds{10}};
};

}  // namespace durability::fleet
