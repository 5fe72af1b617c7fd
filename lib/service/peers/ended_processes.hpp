// What is certain about the ends of processes. A local one has ended if, since it was last heard,
// its port was closed or another process has taken it. Its readers cannot return, so no progress
// needs to be remembered after its lease, and it gives later readers nothing. No I/O.
#pragma once

#include "participant/participant.hpp"

#include <map>
#include <utility>
#include <vector>

namespace durability::service {

class EndedProcesses {
  public:
    // `spdp` is that of the replay participant, in all calls.
    void on_port_closed(const discovery::Spdp& spdp, const Locator& locator, MonoTime now) {
        note_lost_port(spdp, locator, unknown_prefix, now);
    }
    void on_event(const discovery::Spdp& spdp,
                  const participant::ParticipantEvent& event,
                  MonoTime now);
    // The ingest participant has lost a participant.
    void on_lost_by_ingest(const discovery::ParticipantLost& lost);

    // The processes whose leases have expired after a certain end. Call it when the events of their
    // readers have been handled too.
    [[nodiscard]] std::vector<GuidPrefix> take() { return std::exchange(ended_, {}); }
    [[nodiscard]] bool had_ended(const discovery::Spdp& spdp,
                                 const GuidPrefix& participant,
                                 MonoTime time) const;
    // The last goodbye of a new participant that had not named its writers. min(): there was none.
    [[nodiscard]] MonoTime last_early_exit() const { return last_early_exit_; }

  private:
    struct LostPort {
        MonoTime heard;  // the participant's last message before the loss
        MonoTime noticed;
    };
    // `owner` is the process that has the port now.
    void note_lost_port(const discovery::Spdp& spdp,
                        const Locator& locator,
                        const GuidPrefix& owner,
                        MonoTime now);

    std::map<GuidPrefix, LostPort> portless_;  // by participant
    std::vector<GuidPrefix> ended_;
    MonoTime last_early_exit_{MonoTime::min()};
};

}  // namespace durability::service
