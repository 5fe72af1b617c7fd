// Decides which participants discovery may report. A peer is admitted when it has answered under
// the keys of a handshake, and stays while it answers: clear announcements prove nothing.
#pragma once

#include "security/authentication/authenticator.hpp"
#include "security/link/link_table.hpp"
#include "security/security_options.hpp"

#include "discovery/sedp.hpp"

#include <map>
#include <vector>

namespace durability::security {

// What the parts of a participant's security share. All outlive those parts.
struct SecurityParts {
    const HandshakeContext& context;
    SecurityLimits limits;
    std::int32_t first_count;  // of HEARTBEAT and ACKNACK in this run
    discovery::Spdp& spdp;
    discovery::Sedp& sedp;
    rtps::Outbox& outbox;
    discovery::StrangerBudget& strangers;
    rtps::Outbox& key_outbox;  // of the key channels
    OwnKeys& own;
    LinkTable& links;
    Notices& notices;
};

class PeerAdmission {
  public:
    explicit PeerAdmission(const SecurityParts& parts);

    void on_announcement(const discovery::UnprovenAnnouncement& announcement, MonoTime now);
    void on_handshake(const GuidPrefix& peer, const wire::Submessage& submessage, MonoTime now) {
        authenticator_.receive(peer, submessage, now);
    }
    void on_unknown_key(const GuidPrefix& peer, MonoTime now) {
        authenticator_.on_unknown_key(peer, now);
    }
    // `is_fresh`: the submessage is not a replay.
    void on_key_exchange(const GuidPrefix& peer,
                         const wire::Submessage& submessage,
                         bool is_fresh,
                         MonoTime now);
    void on_proven_goodbye(const GuidPrefix& peer);
    void on_lost(const GuidPrefix& peer, MonoTime now);
    // A closed port confirms a clear goodbye.
    void on_port_closed(const Locator& locator);
    // A link has new tokens to send.
    void wake() { due_ = MonoTime::min(); }
    // Ends the links whose certificate or grant has expired.
    void drop_expired();

    [[nodiscard]] std::optional<rtps::Transmit> next_handshake() {
        return authenticator_.next_transmit();
    }
    void tick(MonoTime now);
    [[nodiscard]] MonoTime next_deadline() const;

    // Known participants that are refused, and why.
    [[nodiscard]] const std::map<GuidPrefix, Refusal>& refused() const { return refused_; }
    [[nodiscard]] std::size_t handshakes() const { return authenticator_.active(); }

    void restore(const KeyRecords& records, MonoTime now);
    void take_records(KeyRecords& records);

  private:
    // A peer that has a link and that Spdp knows.
    struct Presence {
        rtps::DestinationPtr destination;
        MonoTime asked{MonoTime::max()};    // when the first unanswered probe was sent
        MonoTime goodbye{MonoTime::max()};  // when a clear goodbye came that is not disproved
        MonoTime next_probe{MonoTime::min()};
        MonoTime announced{MonoTime::max()};  // its first clear announcement since `asked`
        bool is_proven{false};                // the peer has answered under this link
    };

    Presence& connect(const discovery::RemoteParticipant& remote, Link& link, MonoTime now);
    void establish(const GuidPrefix& peer, Agreement agreement, MonoTime now);
    void refuse(const GuidPrefix& peer, Refusal refusal);
    // Returns when it has to be called again.
    [[nodiscard]] MonoTime monitor(const GuidPrefix& peer, Presence& presence, MonoTime now);

    SecurityParts parts_;
    Authenticator authenticator_;
    std::map<GuidPrefix, Presence> present_;
    std::map<GuidPrefix, Refusal> refused_;
    MonoTime due_{MonoTime::max()};
    MonoTime cleanup_due_{MonoTime::max()};
};

}  // namespace durability::security
