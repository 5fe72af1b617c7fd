// The participants whose discovery traffic rounds wait for. That traffic raises no event, and a
// participant may have thousands of readers, so it is checked once for all of them. No I/O.
#pragma once

#include "participant/participant.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace durability::service {

class AwaitedTraffic {
  public:
    explicit AwaitedTraffic(const participant::Participant& replay) : replay_(replay) {}

    // Until all reader announcements of the participant have arrived.
    void await_readers(const GuidPrefix& participant) { announcing_.insert(participant); }
    // Until the participant is heard at `since` or later.
    void await_answer(const GuidPrefix& participant, MonoTime since) {
        MonoTime& earliest = probed_.try_emplace(participant, since).first->second;
        earliest = std::min(earliest, since);
    }

    // The participants for which a wait has ended, also by their loss.
    [[nodiscard]] std::set<GuidPrefix> take_ended() {
        std::set<GuidPrefix> ended;
        for (const GuidPrefix& participant : announcing_) {
            if (!replay_.sedp().lacks_readers_of(participant)) ended.insert(participant);
        }
        for (const auto& [participant, since] : probed_) {
            const discovery::RemoteParticipant* const remote = replay_.spdp().find(participant);
            if (remote == nullptr || remote->heard >= since) ended.insert(participant);
        }
        // Each round that still waits registers again.
        for (const GuidPrefix& participant : ended) {
            announcing_.erase(participant);
            probed_.erase(participant);
        }
        return ended;
    }

  private:
    const participant::Participant& replay_;
    std::set<GuidPrefix> announcing_;
    std::map<GuidPrefix, MonoTime> probed_;
};

}  // namespace durability::service
