// Asks another host for its writers. The link to it may have come up just now, and its participants
// announce themselves only every few seconds. A poll announces the daemon, which unknown
// participants answer at once, and has the known ones say how many writers they have. No I/O.
#pragma once

#include "participant/participant.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace durability::service {

class HostPolls {
  public:
    explicit HostPolls(participant::Participant& ingest) : ingest_(ingest) {}

    // For a participant at that location. It joins a poll of its host that is under way.
    void start(const GuidPrefix& participant, const Location& location, MonoTime now);
    // Returns the participants whose hosts have answered. A poll without an answer ends silently
    // after Timing::periodic_repair.
    [[nodiscard]] std::vector<GuidPrefix> tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

  private:
    struct Poll {
        Location host;
        MonoTime began{};
        MonoTime due{};
        std::set<GuidPrefix> participants{};
        int answered_rounds{0};  // of probes, by any of `participants`
    };
    // Probes the host's participants. False: one of them has not answered yet.
    bool probe(Poll& poll, MonoTime now);
    // Likewise for those whose leases have expired. False: one of them may be live.
    bool probe_missed(const Poll& poll, bool awaits_silent, MonoTime now);
    // Whether the unknown participants beside this one would have answered an announcement.
    [[nodiscard]] bool are_announcements_answered(const GuidPrefix& participant) const;

    participant::Participant& ingest_;
    std::map<std::string, Poll> polls_;  // by Location::host
};

}  // namespace durability::service
