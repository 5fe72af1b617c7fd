// What the service manager is told (sd_notify(3)). Without one, every call does nothing.
#pragma once

#include "daemon/output_thread.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace durability::daemon {

// No call waits for the manager. While the manager does not read, the queue is bounded, and keeps
// the latest message of each kind.
class Notifier {
  public:
    Notifier();

    void ready();
    // A reload begins; ready() ends it.
    void reloading();
    void stopping();
    void status(std::string_view line);
    void watchdog();
    // Asks for more start-up time, counted from now.
    void extend_startup(std::chrono::seconds more);

  private:
    void tell(std::string state);

    // Not the thread of the log: a stuck journal must not trip the watchdog.
    std::optional<OutputThread> output_;
};

// Within which time Notifier::watchdog() has to be called; nothing where nobody waits for it.
[[nodiscard]] std::optional<std::chrono::nanoseconds> watchdog_interval();

}  // namespace durability::daemon
