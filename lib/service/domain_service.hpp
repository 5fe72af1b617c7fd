// The service of one DDS domain: two participants, the groups served there, and the conversation
// with the store. Owns the parts, and routes events between them.
//
// A state machine (lib/ARCHITECTURE.md): datagrams, completions of the store and time go in;
// datagrams, commands for the store and events are taken out. Not thread-safe; belongs to the loop.
#pragma once

#include "base/time.hpp"
#include "durability/config.hpp"
#include "model/reload.hpp"
#include "participant/participant.hpp"
#include "service/core/context.hpp"
#include "service/core/number_reserve.hpp"
#include "service/core/retractions.hpp"
#include "service/peers/access_gate.hpp"
#include "service/peers/discovery_servers.hpp"
#include "service/peers/ended_processes.hpp"
#include "service/peers/peer_records.hpp"
#include "service/peers/peer_services.hpp"
#include "service/peers/secured_peers.hpp"
#include "service/replay/rate_limit.hpp"
#include "service/replication/order.hpp"
#include "service/report/departed_readers.hpp"
#include "service/ros/ros_graph.hpp"
#include "service/rules/contract_resolver.hpp"
#include "service/rules/group_types.hpp"
#include "store/store.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace durability::service {

class BackupWatch;
class ClientQuestions;
class DeafPeers;
class DiagnosticsWriter;
class LaunchTable;
class MatchHealer;
class Publishers;
class PutHandler;
class SpaceReclaimer;
class StallMonitor;
class TopicManager;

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
    // Begins without a network, in the place of start(). Stored groups stay dormant.
    void start_offline(Now now);
    // Both participants are announced: datagrams may come.
    [[nodiscard]] bool announced() const { return is_announced(phase_); }
    // And everything is there that the start had to open.
    [[nodiscard]] bool serving() const {
        return phase_ == Phase::serving || phase_ == Phase::offline;
    }
    // Another configuration is in force, all of it; what needs a restart must be as before. Returns
    // the topics that are served otherwise than before; what is asked of the store for that is on
    // its way. `changed`: if not empty, only these rules are new.
    [[nodiscard]] std::vector<TopicEffect> reload(Config next,
                                                  Now now,
                                                  std::span<const TopicRule> changed = {});
    void set_own_addresses(std::vector<IpAddress> addresses, Now now);
    // See discovery::Spdp::set_networks().
    void set_networks(const std::vector<Network>& networks,
                      const std::vector<Network>& of_containers);
    [[nodiscard]] const std::vector<IpAddress>& own_addresses() const {
        return gate_.own_addresses();
    }
    [[nodiscard]] participant::Participant& participant_of(Side side) {
        return *participants_[side];
    }
    // Before end(): probes the publishers under crash cover. The next run cannot tell a crash that
    // this one has not noticed from a clean exit.
    void probe_covered(Now now);
    // See Ingest::look_for_crashes().
    bool look_for_crashes(MonoTime now);
    // The end of both participants: what was received is handed over, and how far late readers have
    // come is recorded. Commands and a good-bye can still be taken out; nothing else happens.
    void end(Now now);
    // As end(), when no participants take their place. Disposes the readers of crash cover.
    void stop(Now now);
    // For participants that take the place of these; identity, addresses and what the store holds
    // are to be filled in.
    [[nodiscard]] DomainOptions successor() const;
    // Says good-bye for both participants (semantics.md, section 7a: only when asked to).
    void goodbye();
    // Host names have been resolved: see the members of DomainOptions.
    void set_addresses(std::vector<Locator> announce_to,
                       std::vector<std::optional<Locator>> server_addresses,
                       MonoTime now);
    // Somebody else announces a participant as one of these two, and can be reached there.
    [[nodiscard]] const std::optional<Locator>& twin() const { return twin_; }
    // Of peers that may know us: where they can be reached, and where they reach us.
    [[nodiscard]] std::vector<PeerRoute> peer_routes(MonoTime now) const {
        return peers_.routes(own_addresses(), now);
    }

    // `at`: see participant::Participant::receive().
    void receive(Side side, ByteView datagram, const Locator& from, Now now, IpAddress at = {});
    // The network says that nobody listens at `locator` any more.
    void unreachable(Side side, const Locator& locator, Now now);
    // See DomainOptions::watch_process. Unless `is_final`, a call with the exit status follows.
    void on_process_ended(std::uint32_t id, ProcessEnd end, bool is_final, Now now);
    // What is to be sent from the ports of that participant.
    [[nodiscard]] std::optional<rtps::Transmit> next_transmit(Side side);
    void complete(store::Completion completion, Now now);
    // Once after any input: hands over what gathered, drives what is due.
    void turn(Now now);
    [[nodiscard]] MonoTime next_deadline() const;

    // The oldest command for the store; to be dropped with pop_command() once it was taken.
    [[nodiscard]] store::Command* front_command();
    void pop_command();
    // Whether the store refuses to take more for now: samples then gather up to a bound.
    void set_store_blocked(bool blocked) { context_.store_blocked = blocked; }

    // Differs from the last time when anything was stored, or came, or went.
    [[nodiscard]] std::uint64_t activity() const;
    [[nodiscard]] std::uint64_t samples_taken() const;
    void check_invariants() const;

    // --- for programs that serve topics by themselves
    // What the type of a topic is, by that name of the type: for groups that know it from nobody
    // else, now and later.
    void describe_type(const std::string& topic, TypeGiven given);

    // --- for the control socket
    [[nodiscard]] PutHandler puts();
    // See DaemonCopies::set_fleet_topics().
    void set_fleet_topics(const FleetTopics& topics);
    [[nodiscard]] BackupWatch& backup() { return *backup_; }
    // See dismiss() of LossTable, ConcernTable, Deferrals and BackupWatch. The other members
    // follow.
    [[nodiscard]] Result<std::uint64_t> dismiss(const std::string& topic, Now now);
    // Whether a purge could be passed on to the other members now.
    [[nodiscard]] Status check_order() const;
    // The store has carried out the purge that the operator gave at `given`.
    [[nodiscard]] Status pass_on_purge(Order order, MonoTime given, Now now);
    // Starts the rule's `hold`, unless a reader has done so.
    void start_hold(const std::string& topic, Now now);
    // No other daemon counts as caught up until it has all that is stored now.
    void start_sync(Now now);
    // See TopicManager::adopt().
    [[nodiscard]] Result<std::uint64_t> adopt(const std::string& topic, Now now);

    // For the functions of report/report.hpp.
    [[nodiscard]] DomainView view() const;
    [[nodiscard]] const ServedGroups& groups() const { return groups_; }
    [[nodiscard]] std::uint32_t domain() const { return options_.domain; }
    [[nodiscard]] const Config& config() const { return options_.config; }

  private:
    void announce(Now now);
    // domain_events.cpp
    void drain_events(Side side, Now now);
    void on_ingest_event(const participant::ParticipantEvent& event, Now now);
    void on_replay_event(const participant::ParticipantEvent& event, Now now);
    void on_common_event(const participant::ParticipantEvent& event, Side side, Now now);
    void take_samples(Now now);
    void settle_publishers(Now now);
    // Passes on the completions that concern other daemons or hosts.
    void complete_for_others(const store::Completion& completion);
    void on_store_event(Event event, Now now);
    void on_own_purge(const store::SamplesPurged& answer, Now now);
    void on_purged(const store::GroupPurged& purged);
    void on_won(const store::SamplesWon& won, Now now);
    void send_probes(Now now);
    void probe_writer(const Guid& writer, MonoTime now);
    void take_copies(Now now);
    void tick_requests(Now now);

    DomainOptions options_;
    Phase phase_{Phase::created};
    ServedGroups groups_;
    EntityIds entities_;
    std::deque<store::Command> commands_;
    Context context_;
    AccessGate gate_;
    NumberReserve numbers_;
    Participants participants_;
    Retractions retractions_{context_, participants_};
    PeerRecords peers_;
    EndedProcesses ended_processes_;
    std::unique_ptr<RosGraph> graph_;
    std::unique_ptr<Publishers> publishers_;
    std::unique_ptr<LaunchTable> launches_;
    std::unique_ptr<CoverJudge> cover_;
    std::unique_ptr<GroupTypes> types_;
    std::unique_ptr<Ingest> ingest_;
    std::unique_ptr<PeerServices> services_;
    std::unique_ptr<SecuredPeers> secured_;
    std::unique_ptr<DiscoveryServers> servers_;
    std::unique_ptr<Replay> replay_;
    std::unique_ptr<TopicManager> topics_;
    std::unique_ptr<Replication> replication_;
    std::unique_ptr<ClientQuestions> questions_;
    std::unique_ptr<StallMonitor> stalls_;
    std::unique_ptr<MatchHealer> healer_;
    std::unique_ptr<DeafPeers> deaf_;
    std::unique_ptr<SpaceReclaimer> reclaimer_;
    std::unique_ptr<DiagnosticsWriter> diagnostics_;
    std::unique_ptr<BackupWatch> backup_;
    DepartedReaders departed_;
    std::optional<Locator> twin_;
    std::uint64_t store_events_{0};
    MonoTime announce_due_{MonoTime::max()};
};

}  // namespace durability::service
