// What the service knows of DDS Security. With it switched on, this passes on the wall clock and
// reports refusals. With it off, secured participants that talk to others in clear as well are
// served like everybody; of the rest nothing can be kept, and that is told once. No I/O; belongs to
// the loop.
#pragma once

#include "base/time.hpp"
#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/core/domain_options.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

class SecuredPeers {
  public:
    SecuredPeers(Context& context, const Participants& participants)
        : context_(context), participants_(participants), ingest_(*participants[Side::ingest]) {}

    void on_event(const participant::ParticipantEvent& event, Side side, Now now);

    void tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    // Those of which nothing is known, a sentence each.
    [[nodiscard]] std::vector<std::string> remarks(Now now) const;

  private:
    Context& context_;
    const Participants& participants_;
    const participant::Participant& ingest_;
    std::map<GuidPrefix, MonoTime> judged_at_;
};

}  // namespace durability::service
