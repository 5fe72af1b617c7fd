// Keeps the stores of a set's members equal (semantics.md, section 7e). Each daemon records by
// itself, and fetches from the others what it has missed. Owns a session for each member that is
// there, what is known of the others, and the list of the changes that they are told of. No I/O;
// belongs to the loop.
#pragma once

#include "service/peers/precedence.hpp"
#include "service/replication/peer_session.hpp"

namespace durability::service {

class Replication final : public PeerSync {
  public:
    // `own`: what this daemon announces at its start.
    Replication(const DomainParts& parts, const ServiceAnnouncement& own);

    // Ignores records of other types.
    void restore(const store::Record& record, Now now) { orders_.restore(record, now); }
    // At the start, and after a reload.
    void follow_config(MonoTime now);
    // The replay participant's events.
    void on_event(const participant::ParticipantEvent& event, MonoTime now);
    void on_listed(const store::SamplesListed& listed);
    // The store's answer to a purge or to SyncRecords.
    void on_answer(std::uint64_t ticket, bool has_succeeded);
    // The disposes are released when every member has fetched them.
    void on_disposes_held(const store::DisposesHeld& held);
    // This daemon and each other member fetch all topics from each other.
    void compare_all(MonoTime now);
    // Fails if too many orders wait for a member.
    [[nodiscard]] Status check_order() const;
    // Has every other member carry out what the operator has done here at `given`.
    void add_order(Order order, MonoTime given, Now now);
    // Announces this daemon, so that others that a link has hidden answer at once.
    void search(MonoTime now);
    // Once per turn, when the stored groups are open. Returns whether a fetch has ended.
    bool tick(Now now);
    [[nodiscard]] MonoTime next_deadline() const { return due_; }

    [[nodiscard]] bool has_members() const override { return !members_.empty(); }
    [[nodiscard]] bool has_peers() const override;
    [[nodiscard]] bool takes_copies(const GuidPrefix& sender,
                                    const std::string& topic) const override;
    [[nodiscard]] bool is_member_host(const Location& location) const override;
    void fetch(const std::string& topic, MonoTime now) override;
    void expect_peers(const std::string& topic) override;
    void announce_change(const std::string& topic) override;
    void announce_exit(const Guid& writer) override;
    [[nodiscard]] bool is_fetching(const std::string& topic, MonoTime time) const override;

    // Whether a member may have had samples for the reader at `time` that this daemon lacks.
    [[nodiscard]] bool may_have_more(const discovery::EndpointData& reader, MonoTime time) const;
    // The worst case among the members that could serve a reader at that location.
    enum class Absence : std::uint8_t {
        none,
        left,    // it has said goodbye
        missing  // it may be recording behind a broken link
    };
    [[nodiscard]] Absence absence(const Location& reader) const;

    // replication_status.cpp
    [[nodiscard]] std::vector<OtherDaemonStatus> status(MonoTime now) const;
    [[nodiscard]] std::vector<DomainConcern> concerns(MonoTime now) const;

  private:
    // What outlasts a member's session, within this run.
    struct Member {
        bool is_acquainted{false};      // see PeerSession
        bool has_left{false};           // its last session has ended with a goodbye
        std::set<std::string> lacking;  // see PeerSession::lacking_topics()
        std::uint64_t caught_up_with{0};
        std::optional<Location> location;
        MonoTime lost{MonoTime::min()};

        [[nodiscard]] bool may_serve(const Location& reader) const {
            return !reader.is_confined || !location || location->is_local;
        }
    };
    struct HeldDisposes {
        Arrival through{0};
        std::uint64_t change{0};  // that has announced them
    };
    void on_participant(const GuidPrefix& peer, const ServiceAnnouncement& said, MonoTime now);
    void end_session(const GuidPrefix& peer, bool has_left, MonoTime now);
    void release_disposes();
    // Its sessions that can be reached, or else the others. A host that has lost its store returns
    // under another identity.
    [[nodiscard]] std::vector<GuidPrefix> sessions_of(const std::string& member) const;
    [[nodiscard]] std::optional<DomainConcern> concern_about(const std::string& member,
                                                             MonoTime now) const;
    [[nodiscard]] std::optional<DomainConcern> concern_about_copies() const;

    DomainParts parts_;
    std::string host_name_;
    Membership membership_;
    OrderBook orders_;
    SyncMessage own_;                                    // the fields that all peers get
    std::map<GuidPrefix, ServiceAnnouncement> daemons_;  // by replay participant
    std::map<GuidPrefix, PeerSession> sessions_;         // of those that are members
    std::map<std::string, Member> members_;              // all of `membership_.others`
    std::map<GroupHandle, HeldDisposes> held_;
    MonoTime started_{MonoTime::max()};     // the first tick
    MonoTime discovered_{MonoTime::max()};  // when a new server has found the others; min(): past
    std::set<std::string> early_topics_;    // that wait until then
    MonoTime due_{MonoTime::max()};
    MonoTime next_probe_{MonoTime::min()};
    MonoTime next_search_{MonoTime::min()};
};

}  // namespace durability::service
