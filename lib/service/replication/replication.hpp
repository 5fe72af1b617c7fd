// Keeps the stores of a domain's daemons equal (semantics.md, section 7e). Each daemon records by
// itself, and fetches from the others what it has missed. Owns a session for each other daemon, and
// the list of the changes that they are told of. No I/O; belongs to the loop.
#pragma once

#include "service/peers/precedence.hpp"
#include "service/replication/peer_session.hpp"

namespace durability::service {

class Replication final : public PeerSync {
  public:
    Replication(const DomainParts& parts, std::uint64_t run) : parts_(parts), own_{.run = run} {}

    // The replay participant's events.
    void on_event(const participant::ParticipantEvent& event, MonoTime now);
    void on_listed(const store::SamplesListed& listed);
    // This daemon and each other one fetch all topics from each other.
    void compare_all(MonoTime now);
    // Once per turn, when the stored groups are open. Returns whether a fetch has ended.
    bool tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }

    [[nodiscard]] bool has_peers() const override;
    void fetch(const std::string& topic, MonoTime now) override;
    void expect_peers(const std::string& topic) override;
    void announce_change(const std::string& topic) override;
    void announce_exit(const Guid& writer) override;
    [[nodiscard]] bool is_fetching(const std::string& topic, MonoTime time) const override;

    // Whether another daemon may have had samples for the reader at `time` that this one lacks.
    [[nodiscard]] bool may_have_more(const discovery::EndpointData& reader, MonoTime time) const;
    [[nodiscard]] std::vector<OtherDaemonStatus> status(MonoTime now) const;

  private:
    void on_participant(const discovery::ParticipantData& data, MonoTime now);

    DomainParts parts_;
    SyncMessage own_;                                    // the fields that all peers get
    std::map<GuidPrefix, ServiceAnnouncement> daemons_;  // by replay participant
    std::map<GuidPrefix, PeerSession> sessions_;         // of those that have the protocol
    MonoTime discovered_{MonoTime::max()};  // when a new server has found the others; min(): past
    std::set<std::string> early_topics_;    // that wait until then
    MonoTime due_{MonoTime::max()};
    MonoTime next_probe_{MonoTime::min()};
};

}  // namespace durability::service
