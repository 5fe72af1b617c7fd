// Stores the discovered participants, so that the next run contacts them at once. No I/O.
#pragma once

#include "service/core/context.hpp"
#include "service/core/domain_options.hpp"

#include <span>
#include <vector>

namespace durability::service {

class PeerRecords {
  public:
    PeerRecords(Context& context, const Participants& participants)
        : context_(context), participants_(participants) {}

    // Ignores records of other kinds. `is_new_identity`: no peer has reached these participants.
    void restore(const store::Record& record, bool is_new_identity);
    // Passes the restored peers to both participants.
    void start(MonoTime now);
    void on_event(const participant::ParticipantEvent& event, Side side);
    // For each peer that may know the daemon: its addresses, and those of ours that it uses.
    [[nodiscard]] std::vector<PeerRoute> routes(std::span<const IpAddress> own_addresses,
                                                MonoTime now) const;

  private:
    void save(Side side, const GuidPrefix& prefix);
    void erase(const GuidPrefix& prefix);

    Context& context_;
    const Participants& participants_;
    std::vector<RememberedPeer> restored_;  // until start()
};

}  // namespace durability::service
