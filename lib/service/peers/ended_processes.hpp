// Finds the local processes that have ended for certain when their lease expires: since they were
// last heard, their port was closed or another process has taken it. Their readers cannot return,
// so no progress needs to be remembered. No I/O.
#pragma once

#include "participant/participant.hpp"

#include <map>
#include <utility>
#include <vector>

namespace durability::service {

class EndedProcesses {
  public:
    void on_port_closed(const discovery::Spdp& spdp, const Locator& locator) {
        note_lost_port(spdp, locator, unknown_prefix);
    }
    void on_event(const discovery::Spdp& spdp, const participant::ParticipantEvent& event);
    // Call it when the events of their readers have been handled too.
    [[nodiscard]] std::vector<GuidPrefix> take() { return std::exchange(ended_, {}); }

  private:
    // `owner` is the process that has the port now.
    void note_lost_port(const discovery::Spdp& spdp,
                        const Locator& locator,
                        const GuidPrefix& owner);

    std::map<GuidPrefix, MonoTime> portless_;  // participants, and when they were heard before that
    std::vector<GuidPrefix> ended_;
};

}  // namespace durability::service
