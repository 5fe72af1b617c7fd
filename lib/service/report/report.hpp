// Read-only reports on a domain.
#pragma once

#include "model/explanation.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "service/core/domain_options.hpp"
#include "service/core/served_groups.hpp"
#include "service/rules/contract_resolver.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace durability::service {

class AccessGate;
class CoverJudge;
class DeafPeers;
class DepartedReaders;
class DomainFacts;
class Ingest;
class LaunchTable;
class PeerServices;
class DiscoveryServers;
class SourceTable;
class Replay;
class Replication;
class RosGraph;
class SecuredPeers;
class StallMonitor;
class TopicAccess;
class Delivery;
struct LateReader;

struct DomainView {
    const DomainOptions& options;
    const ServedGroups& groups;
    const std::map<GroupKey, GroupMeta>& dormant;
    const LimitBook& limits;
    const participant::Participant& ingest_side;
    const participant::Participant& replay_side;
    const AccessGate& gate;
    const RosGraph& graph;
    const SourceTable& sources;
    const PeerServices& services;
    const SecuredPeers& secured;
    const DiscoveryServers& servers;
    const Ingest& ingest;
    const Replay& replay;
    const StallMonitor& stalls;
    const DeafPeers& deaf;
    const TopicAccess& access;
    const CoverJudge& cover;
    const DomainFacts& facts;
    const LaunchTable& launches;
    const Replication& replication;
    const DepartedReaders& departed;
};

// The domain at one time, with the figures that the store gave.
struct DomainSnapshot : DomainView {
    const store::StoreStatus& store;
    Now now;
    std::vector<std::string> topics{};  // `store` may lack the groups of others. Empty: all
};

struct GroupReport {
    const GroupMeta& meta;
    const ServedGroup* served;  // null: the group is only stored
    TopicStatus status;         // without its readers
};

// What is known of a topic that is not served under the rules in force: stored, or written at
// present.
struct LeftOut {
    std::string type;
    bool keyed{false};
    DurabilityKind durability{DurabilityKind::volatile_};
    // Of a stored one, where it came from a rule.
    std::optional<Contract> contract{};
};

inline constexpr std::string_view cure_of_autodispose =
    "to keep them alive, turn that policy off, or give the topic a rule with autodispose: false";

// --- status.cpp
// Null if the store does not list the group.
[[nodiscard]] const store::GroupStatus* find_stored(const store::StoreStatus& store,
                                                    const GroupKey& key);
[[nodiscard]] DomainStatus domain_status(const DomainSnapshot& domain);
// The served groups come first, in the order of ServedGroups::of_topic().
[[nodiscard]] std::vector<GroupReport> groups_of(const DomainSnapshot& domain,
                                                 const std::string& topic);
[[nodiscard]] ReaderStatus reader_status(const DomainSnapshot& domain,
                                         const Delivery& delivery,
                                         const LateReader& late);
[[nodiscard]] EndpointOwner owner_of(const DomainSnapshot& domain, Side side, const Guid& endpoint);
// The group's ended writers that have samples: the latest few, latest first.
[[nodiscard]] std::vector<WriterStatus> ended_writers(const DomainSnapshot& domain,
                                                      const ServedGroup& group);
// Why a writer is not recorded, and the fix.
[[nodiscard]] ServeReason why_not_recorded(const DomainView& domain,
                                           const discovery::EndpointData& writer,
                                           ServeVerdict verdict,
                                           const TopicRule* rule);
// Where peers reach the daemon.
[[nodiscard]] std::vector<std::string> addresses(const DomainView& domain);
// By source, the first number that the topic's live publishers hold themselves.
[[nodiscard]] std::map<Guid, SequenceNumber> latched(const DomainView& domain,
                                                     const std::string& topic);
[[nodiscard]] std::vector<LeftOut> stored_and_left_out(const DomainView& domain,
                                                       const std::string& topic);
[[nodiscard]] std::vector<LeftOut> written_and_left_out(const DomainView& domain,
                                                        const std::string& topic);

// --- explain.cpp
// Why the writers and readers of a topic are served or not.
[[nodiscard]] TopicExplanation explain_topic(const DomainSnapshot& domain,
                                             const std::string& topic);
// Names of known topics that are near to one that is not.
[[nodiscard]] std::vector<std::string> topics_like(const DomainView& domain,
                                                   const std::string& topic);
// One sentence for each process whose endpoints cannot be discovered.
[[nodiscard]] std::vector<std::string> hidden_processes(const DomainSnapshot& domain);
// What tells the instances of a group apart, in words.
[[nodiscard]] std::string key_source(const ServedGroup& group);
[[nodiscard]] std::string key_source(const GroupMeta& meta, bool has_key_plan);

// --- launches.cpp
// The launches of the topic's covered publishers, each once, unless they have ended.
[[nodiscard]] std::vector<LaunchExplanation> explain_launches(const DomainSnapshot& domain,
                                                              const std::string& topic);

// --- show.cpp
// The effective contract of the topic's groups, and where each value comes from.
[[nodiscard]] ShownTopic show_topic(const DomainSnapshot& domain, const std::string& topic);

// --- limits.cpp
[[nodiscard]] LimitUses limit_uses(const DomainView& domain);
[[nodiscard]] std::vector<LimitStatus> limit_status(const DomainSnapshot& domain);

}  // namespace durability::service
