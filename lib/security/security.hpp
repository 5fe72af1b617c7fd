// DDS Security for one participant. It stands between the sockets and the protocol machines, which
// see only clear text and admitted peers. A machine like those: it has no I/O and no clock.
#pragma once

#include "security/authentication/own_validity.hpp"
#include "security/endpoint_access.hpp"
#include "security/message_opener.hpp"
#include "security/message_sealer.hpp"

#include "discovery/secure_spdp.hpp"

#include <memory>
#include <optional>

namespace durability::security {

// Adds what a secured participant announces.
void announce_security(const Credentials& credentials, discovery::ParticipantData& own);

class Security {
  public:
    // All are the participant's, and outlive this.
    struct Machines {
        discovery::Spdp& spdp;
        discovery::Sedp& sedp;
        rtps::Outbox& outbox;
        discovery::StrangerBudget& strangers;
    };
    Security(SecurityOptions options, const discovery::SedpOptions& sedp, const Machines& machines);

    // Certificates and grants are judged by the wall clock. To be called before anything else, and
    // in each turn.
    void set_time(Now now);
    // Why the participant must be silent: its own credentials are not valid at this time.
    [[nodiscard]] const std::optional<Refusal>& unavailable() const { return validity_.refusal(); }
    [[nodiscard]] const OwnValidity& validity() const { return validity_; }

    [[nodiscard]] MessageOpener& opener() { return opener_; }
    [[nodiscard]] bool renews_lease(const OpenedSubmessage& opened) const;
    // False if the submessage is for other endpoints than those of DDS Security.
    [[nodiscard]] bool take(const OpenedSubmessage& opened, MonoTime now);
    // Keys first, then what the participant's outbox holds.
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit();

    [[nodiscard]] PeerAdmission& peers() { return peers_; }
    [[nodiscard]] const PeerAdmission& peers() const { return peers_; }
    [[nodiscard]] EndpointAccess& endpoints() { return endpoints_; }
    [[nodiscard]] const EndpointAccess& endpoints() const { return endpoints_; }
    // For each event of Spdp and of Sedp. False: the event ends here.
    [[nodiscard]] bool on_event(const discovery::SpdpEvent& event, MonoTime now);
    [[nodiscard]] bool on_event(const discovery::SedpEvent& event);
    // The own participant data has changed.
    void announce() { secure_spdp_.announce(context_.own); }
    void goodbye(MonoTime now) { secure_spdp_.goodbye(context_.own.guid, now, parts_.outbox); }

    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;
    [[nodiscard]] std::optional<Notice> next_notice();
    // The local endpoints whose announcement and keys a peer now has both.
    [[nodiscard]] std::vector<discovery::LocalAcknowledged> take_acknowledged() {
        return std::exchange(acknowledged_, {});
    }
    // What has changed. It must be stored before the next datagram is sent.
    [[nodiscard]] KeyRecords take_records();

    [[nodiscard]] std::int32_t last_count() const { return key_outbox_.last_count(); }
    [[nodiscard]] SequenceNumber last_number() const {
        return secure_spdp_.endpoints().last_number();
    }

  private:
    void take_key_exchange(const OpenedSubmessage& opened, MonoTime now);
    void take_participant_news(MonoTime now);

    SecurityOptions options_;
    wire::StringLimits string_limits_;
    HandshakeContext context_;
    rtps::Outbox key_outbox_;
    OwnKeys own_;
    LinkTable links_;
    Notices notices_;
    SecurityParts parts_;
    PeerAdmission peers_;
    EndpointAccess endpoints_;
    MessageOpener opener_;
    MessageSealer sealer_;
    discovery::SecureSpdp secure_spdp_;
    std::vector<discovery::LocalAcknowledged> acknowledged_;
    OwnValidity validity_;
};

}  // namespace durability::security
