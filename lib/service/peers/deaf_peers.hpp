// Participants that announce themselves, but exchange no endpoints with the daemon. Their writers
// and readers stay unknown, so only these reports tell an operator of them. No I/O.
#pragma once

#include "participant/participant.hpp"
#include "service/core/context.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::service {

class DeafPeers {
  public:
    // Longer than the period of a Fast DDS participant's announcements.
    static constexpr Duration timeout = std::chrono::seconds{5};

    DeafPeers(Context& context, const participant::Participant& ingest)
        : context_(context), ingest_(ingest) {}

    // Checks all participants, at most once a second, and reports IgnoredByPeer once for each.
    // Needs no deadline of its own, because their announcements keep the loop turning.
    void tick(Now now);
    // One sentence for each such participant, with the likely causes.
    [[nodiscard]] std::vector<std::string> remarks() const;

  private:
    [[nodiscard]] bool is_deaf(const discovery::RemoteParticipant& remote) const;

    Context& context_;
    const participant::Participant& ingest_;
    std::map<GuidPrefix, std::string> remarks_;
    MonoTime next_check_{MonoTime::min()};
};

}  // namespace durability::service
