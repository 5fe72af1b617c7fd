// The service of one DDS domain: two participants, the groups served there, and the conversation
// with the store. Ties ingest and replay together; decides nothing itself that these do not.
//
// A state machine (lib/ARCHITECTURE.md): datagrams, completions of the store and time go in;
// datagrams, commands for the store and events are taken out. Not thread-safe; belongs to the loop.
#pragma once

#include "base/time.hpp"
#include "durability/config.hpp"
#include "model/explanation.hpp"
#include "model/reload.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "participant/participant.hpp"
#include "service/access_gate.hpp"
#include "service/context.hpp"
#include "service/contract_resolver.hpp"
#include "service/group_types.hpp"
#include "service/identity.hpp"
#include "service/peer_services.hpp"
#include "service/rate_limit.hpp"
#include "service/ros_graph.hpp"
#include "service/secured_peers.hpp"
#include "store/store.hpp"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::service {

class Ingest;
class PublisherTable;
class Replay;
struct LateReaderView;

// A type's description, as the topic's metadata holds one.
struct TypeGiven {
    std::string type;
    Buffer information;
    std::vector<Buffer> objects;
};

struct DomainOptions {
    std::uint32_t domain{0};
    Config config;
    struct SideOptions {
        ParticipantIdentity identity;
        // Another one than that of an earlier run: what that one told peers is nothing to them.
        bool is_new{false};
        // Where this participant can be reached, with its ports.
        std::vector<Locator> metatraffic;
        std::vector<Locator> user;
    };
    PerSide<SideOptions> sides;
    // Multicast group and configured peers, with ports.
    std::vector<Locator> announce_to;
    std::vector<std::uint32_t> broadcasts;     // see discovery::SpdpOptions
    std::vector<std::uint32_t> own_addresses;  // of this machine: see AccessGate
    std::string host_name;
    // What is on disk is from before the machine was started.
    bool is_first_of_boot{false};
    // What the store holds.
    std::vector<store::OpenedGroup> groups;
    std::vector<store::Record> records;  // of all kinds
    // From participants before these in the same run: the store may still answer what they asked.
    std::uint64_t last_ticket{0};
    std::map<std::string, std::vector<TypeGiven>> given_types;  // by topic
    LimitBook limits;
};

class DomainService {
  public:
    // `rate` is shared by all domains, and outlives this.
    DomainService(DomainOptions options, EventLog& events, RateLimit& rate);
    DomainService(const DomainService&) = delete;
    DomainService& operator=(const DomainService&) = delete;
    ~DomainService();

    // Begins: first the stored groups are opened; when the store has answered, both participants
    // are announced, with all endpoints that return, and those that do not are disposed. When the
    // store takes long, they are announced with what there is, and the rest follows group by group.
    void start(Now now);
    // Both participants are announced: datagrams may come.
    [[nodiscard]] bool announced() const { return announced_; }
    // And everything is there that the start had to open.
    [[nodiscard]] bool serving() const { return serving_; }
    // Another configuration is in force, all of it; what needs a restart must be as before. Returns
    // the topics that are served otherwise than before; what is asked of the store for that is on
    // its way.
    [[nodiscard]] std::vector<TopicEffect> reload(Config next, Now now);
    // Where a participant can be reached from now on; announced at once.
    void set_locators(Side side,
                      std::vector<Locator> metatraffic,
                      std::vector<Locator> user,
                      Now now);
    void set_broadcasts(const std::vector<std::uint32_t>& broadcasts);
    void set_own_addresses(std::vector<std::uint32_t> addresses);
    [[nodiscard]] const std::vector<std::uint32_t>& own_addresses() const {
        return gate_.own_addresses();
    }
    [[nodiscard]] participant::Participant& participant_of(Side side) {
        return *participants_[side];
    }
    // Before end(): probes the publishers under crash cover. The next run cannot tell a crash that
    // this one has not noticed from a clean exit.
    void probe_covered(Now now);
    // The end of both participants: what was received is handed over, and how far late readers have
    // come is recorded. Commands and a good-bye can still be taken out; nothing else happens.
    void end(Now now);
    // For participants that take the place of these; identity, addresses and what the store holds
    // are to be filled in.
    [[nodiscard]] DomainOptions successor() const;
    // Says good-bye for both participants (semantics.md, section 7a: only when asked to).
    void goodbye();
    // Somebody else announces a participant as one of these two, and can be reached there.
    [[nodiscard]] const std::optional<Locator>& twin() const { return twin_; }
    // Of peers that may know us: where they can be reached, and where they reach us.
    [[nodiscard]] std::vector<PeerRoute> peer_routes(MonoTime now) const;

    // `at`: see participant::Participant::receive().
    void receive(Side side, ByteView datagram, const Locator& from, Now now, std::uint32_t at = 0);
    // The network says that nobody listens at `locator` any more.
    void unreachable(Side side, const Locator& locator, Now now);
    void complete(store::Completion completion, Now now);
    // Once after any input: hands over what gathered, drives what is due.
    void turn(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    [[nodiscard]] std::optional<rtps::Transmit> next_transmit(Side side);
    // The oldest command for the store; to be dropped with pop_command() once it was taken.
    [[nodiscard]] store::Command* front_command();
    void pop_command();
    // Whether the store refuses to take more for now: samples then gather up to a bound.
    void set_store_blocked(bool blocked) { context_.store_blocked = blocked; }

    // Differs from the last time when anything was stored, or came, or went.
    [[nodiscard]] std::uint64_t activity() const;
    [[nodiscard]] std::uint64_t samples_taken() const;
    void check_invariants() const;

    // --- for programs that serve topics by themselves (domain_rules.cpp)
    // What the type of a topic is, by that name of the type: for groups that know it from nobody
    // else, now and later.
    void describe_type(const std::string& topic, TypeGiven given);
    // What is known of a topic that is not served under the rules in force: stored, or written at
    // present.
    struct LeftOut {
        std::string type;
        bool keyed{false};
        DurabilityKind durability{DurabilityKind::volatile_};
        // Of a stored one, where it came from a rule.
        std::optional<Contract> contract{};
    };
    [[nodiscard]] std::vector<LeftOut> stored_and_left_out(const std::string& topic) const;
    [[nodiscard]] std::vector<LeftOut> written_and_left_out(const std::string& topic) const;

    // What is being served, with the figures the store gave in `store`.
    [[nodiscard]] DomainStatus status(const store::StoreStatus& store, Now now) const;
    // Why the writers and readers of a topic are served or not; asks those who decide it.
    [[nodiscard]] TopicExplanation explain(const std::string& topic,
                                           const store::StoreStatus& store,
                                           Now now) const;
    // The effective contract of the topic's groups, and where each value comes from.
    [[nodiscard]] ShownTopic show(const std::string& topic,
                                  const store::StoreStatus& store,
                                  Now now) const;
    // What publishers of the topic that are there hold themselves: by source, from that number on.
    [[nodiscard]] std::map<Guid, SequenceNumber> latched(const std::string& topic) const;
    // Names of known topics that are near to one that is not.
    [[nodiscard]] std::vector<std::string> topics_like(const std::string& topic) const;
    [[nodiscard]] const ServedGroups& groups() const { return groups_; }
    [[nodiscard]] std::uint32_t domain() const { return options_.domain; }
    [[nodiscard]] const Config& config() const { return options_.config; }

  private:
    void restore_records(const std::vector<store::Record>& records, Now now);
    void open_stored(GroupMeta meta, Now now);
    [[nodiscard]] bool is_served(const GroupMeta& meta) const;
    // By a rule that is about nothing else.
    [[nodiscard]] bool is_named(const GroupKey& key) const;
    // domain_reload.cpp
    void tell_store(const Config& before);
    // Whether another contract is in force then.
    [[nodiscard]] bool follow_rule(ServedGroup& group, bool moves);
    [[nodiscard]] std::vector<discovery::EndpointData> withdraw(ServedGroup& group,
                                                                const TopicRule* rule,
                                                                ServeVerdict verdict,
                                                                Now now);
    void open_dormant(Now now);
    void open_exact_rules(Now now);
    // Serves what the rules say and nothing kept from it but room.
    void serve_all(Now now);
    // domain_groups.cpp
    // The store has not answered for a group that the start had to open.
    [[nodiscard]] bool is_starting() const;
    // Tells peers of endpoints, also of an earlier run, that no group has any more.
    void retract_unowned(Now now);
    void retract_for(const discovery::EndpointData& unserved);
    [[nodiscard]] bool may_be_met_again() const;
    void let_go(const store::EmptyGroups& empty, Now now);
    void take_back(const store::GroupKept& kept, Now now);
    [[nodiscard]] bool is_needed(const ServedGroup& group) const;
    void give_type(ServedGroup& group);
    void announce(Now now);
    void drain_events(Side side, Now now);
    void on_ingest_event(const participant::ParticipantEvent& event, Now now);
    void on_replay_event(const participant::ParticipantEvent& event, Now now);
    void on_common_event(const participant::ParticipantEvent& event, Side side, Now now);
    // domain_events.cpp
    void on_unusable_announcement(const discovery::MalformedAnnouncement& announcement,
                                  Side side,
                                  Now now);
    void report_ignored_policies(const discovery::EndpointData& writer, Now now);
    void remark_unusable(TopicExplanation& result) const;
    // For the next run.
    void remember_peer(Side side, const GuidPrefix& prefix);
    void forget_peer(const GuidPrefix& prefix);
    void reserve_numbers();
    void take_samples(Now now);
    void on_writer_lost(const discovery::WriterLost& lost, Now now);
    void on_writers_admitted(const std::vector<discovery::EndpointData>& writers, Now now);
    void settle_publishers(Now now);
    void retire_absent_owners(Now now);
    void send_probes(Now now);
    void announce_settled(Now now);
    void note_type_of(const discovery::EndpointData& writer, Now now);
    // domain_status.cpp
    void judge_state(const ServedGroup& group, TopicStatus& topic) const;
    // Without its readers. Of a topic that is served, of one that is only stored, of a writer.
    [[nodiscard]] TopicStatus status_of(const ServedGroup& group,
                                        const store::StoreStatus& store,
                                        Now now) const;
    // `stored`: null where the store says nothing of it.
    [[nodiscard]] TopicStatus status_of(const ServedGroup& group,
                                        const store::GroupStatus* stored,
                                        Now now) const;
    [[nodiscard]] TopicStatus status_of(const store::GroupStatus& stored) const;
    [[nodiscard]] WriterStatus status_of(const store::GroupStatus& stored,
                                         const store::WriterStatus& known,
                                         const ServedGroup* group,
                                         Now now) const;
    [[nodiscard]] EndpointOwner owner_of(Side side, const Guid& endpoint, Now now) const;
    // domain_limits.cpp
    [[nodiscard]] LimitUses limit_uses() const;
    void note_limits(Now now);
    [[nodiscard]] std::vector<LimitStatus> limits(const store::StoreStatus& store) const;
    [[nodiscard]] std::vector<TopicStatus> not_kept() const;
    // Where others reach the daemon.
    [[nodiscard]] std::vector<std::string> addresses() const;
    [[nodiscard]] std::string addresses_text() const;
    // domain_explain.cpp
    void explain_groups(const store::StoreStatus& store, Now now, TopicExplanation& result) const;
    void explain_writers(const std::vector<ServedGroup*>& groups,
                         Now now,
                         TopicExplanation& result) const;
    void explain_readers(const std::vector<ServedGroup*>& groups,
                         Now now,
                         TopicExplanation& result) const;
    // Processes of which nothing can be known, a sentence each.
    [[nodiscard]] std::vector<std::string> hidden_processes(Now now) const;
    // The same of those that are kept out by the configuration: its access rules.
    [[nodiscard]] std::vector<std::string> kept_out(Now now) const;
    void remark_hidden(Now now, TopicExplanation& result) const;

    DomainOptions options_;
    PerSide<Reserved> reserved_{};
    ServedGroups groups_;
    EntityIds entities_;
    std::deque<store::Command> commands_;
    Context context_;
    AccessGate gate_;
    PerSide<std::unique_ptr<participant::Participant>> participants_;
    std::unique_ptr<RosGraph> graph_;
    std::unique_ptr<PublisherTable> publishers_;
    std::unique_ptr<GroupTypes> types_;
    std::unique_ptr<Ingest> ingest_;
    std::unique_ptr<PeerServices> services_;
    std::unique_ptr<SecuredPeers> secured_;
    std::unique_ptr<Replay> replay_;
    std::map<GroupKey, GroupMeta> dormant_;  // stored, and not served by the rules in force
    std::map<std::string, std::vector<TypeGiven>> given_types_;  // by topic
    std::vector<RememberedPeer> peers_;                          // until announce()
    std::optional<Locator> twin_;
    std::uint64_t refused_by_buffers_{0};     // reported so far
    discovery::ParticipantLost lost_source_;  // the last one; its writers follow it
    // When writers that did not come back after a restart count as ended.
    MonoTime absent_due_{MonoTime::max()};
    MonoTime owners_due_{MonoTime::max()};  // the same under EXCLUSIVE ownership
    std::uint64_t store_events_{0};
    MonoTime announce_due_{MonoTime::max()};
    bool started_{false};
    bool announced_{false};
    bool serving_{false};
    bool ended_{false};
};

// What tells the instances of a group apart, for people.
[[nodiscard]] std::string key_source(const ServedGroup& group);
// A late reader as `readers` and `explain` show it.
[[nodiscard]] ReaderStatus reader_status(const LateReaderView& view);

}  // namespace durability::service
