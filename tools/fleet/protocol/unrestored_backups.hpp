// Decides which pins are backups that await an operator's decision. A backup that gave way to a
// local publisher is a pin, on this computer and on the server. It is a problem until an operator
// rolls back to it or unpins it.
#pragma once

#include "fleet/protocol/pin_record.hpp"

namespace durability::fleet {

// Pins `file`, the content of `entry`, unless the local state equals or continues it. The caller
// saves the ledger.
[[nodiscard]] Status pin_unrestored(Context& context, const Entry& entry, ByteView file);

class UnrestoredBackups {
  public:
    UnrestoredBackups(Context& context, const Ownership& ownership, const PinRecord& record)
        : context_(context), ownership_(ownership), record_(record) {}

    // Precedes the step of the PinSender, which writes the ledger's marks into the list of pins.
    Status step();
    // Whether the server's state of the topic must stay, because its pin is not there yet.
    [[nodiscard]] bool holds_back(const std::string& topic) const;

  private:
    // Both return null if there is none.
    [[nodiscard]] const Pin* on_server(const std::string& id) const;
    [[nodiscard]] const FeedPin* in_store(const std::string& id) const;
    [[nodiscard]] bool is_decided(const std::string& id, const std::string& topic) const;
    void report();

    Context& context_;
    const Ownership& ownership_;
    const PinRecord& record_;
};

}  // namespace durability::fleet
