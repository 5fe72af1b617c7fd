// Applies governance and grants to endpoints, and gives keys to those that are matched. The daemon
// may read and publish everything, so a peer's own grant alone decides what it may do.
#pragma once

#include "security/peer_admission.hpp"

#include <optional>

namespace durability::security {

// The masks that follow from the governance.
[[nodiscard]] discovery::SecurityInfo security_info_of(const DomainGovernance& governance);
[[nodiscard]] discovery::SecurityInfo security_info_of(const TopicGovernance& rule);

class EndpointAccess {
  public:
    // `peers` outlives this.
    EndpointAccess(const SecurityParts& parts, PeerAdmission& peers);

    // --- local endpoints
    // The endpoint as it is to be announced; nothing if the own grant denies it.
    [[nodiscard]] std::optional<discovery::EndpointData> add_local(discovery::EndpointData data);
    void remove_local(EntityId id);

    // --- remote endpoints
    // See discovery::SedpOptions::denial.
    [[nodiscard]] std::optional<discovery::UnusableEndpoint> denial(
        const discovery::EndpointData& remote);
    void on_found(const discovery::EndpointData& remote);
    void on_lost(const Guid& remote, discovery::LossReason reason);

    // --- matches
    // The remote endpoint gets the keys of the local one as soon as that is announced to it.
    void match(EntityId local, const Guid& remote);
    // The peer has the announcement of `local`. Returns whether it has all of its keys too.
    [[nodiscard]] bool on_acknowledged(const GuidPrefix& peer, EntityId local);
    // Whether the remote endpoint can open what the local one sends.
    [[nodiscard]] bool has_keys(EntityId local, const Guid& remote) const;

  private:
    void share_keys(const GuidPrefix& peer, EntityId local);

    SecurityParts parts_;
    PeerAdmission& peers_;
};

}  // namespace durability::security
