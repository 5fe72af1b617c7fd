// Read-only reports on a domain. DomainService documents those that it passes on.
#pragma once

#include "model/explanation.hpp"
#include "model/shown_topic.hpp"
#include "model/status.hpp"
#include "service/core/domain_options.hpp"
#include "service/core/served_groups.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace durability::service {

class AccessGate;
class Ingest;
class PeerServices;
class PublisherTable;
class Replay;
class RosGraph;
class SecuredPeers;
struct LateReaderView;

struct DomainView {
    const DomainOptions& options;
    const ServedGroups& groups;
    const LimitBook& limits;
    const participant::Participant& ingest_side;
    const participant::Participant& replay_side;
    const AccessGate& gate;
    const RosGraph& graph;
    const PublisherTable& publishers;
    const PeerServices& services;
    const SecuredPeers& secured;
    const Ingest& ingest;
    const Replay& replay;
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

// --- status.cpp
[[nodiscard]] DomainStatus domain_status(const DomainView& domain,
                                         const store::StoreStatus& store,
                                         Now now);
// Of a served group, without its readers; and of a group that is only stored.
[[nodiscard]] TopicStatus status_of(const DomainView& domain,
                                    const ServedGroup& group,
                                    const store::StoreStatus& store,
                                    Now now);
[[nodiscard]] TopicStatus status_of(const DomainView& domain, const store::GroupStatus& stored);
[[nodiscard]] ReaderStatus reader_status(const LateReaderView& view);
[[nodiscard]] EndpointOwner owner_of(const DomainView& domain,
                                     Side side,
                                     const Guid& endpoint,
                                     Now now);
// Where peers reach the daemon.
[[nodiscard]] std::vector<std::string> addresses(const DomainView& domain);
[[nodiscard]] std::map<Guid, SequenceNumber> latched(const DomainView& domain,
                                                     const std::string& topic);
[[nodiscard]] std::vector<LeftOut> stored_and_left_out(const std::map<GroupKey, GroupMeta>& dormant,
                                                       const std::string& topic);
[[nodiscard]] std::vector<LeftOut> written_and_left_out(const DomainView& domain,
                                                        const std::string& topic);

// --- explain.cpp
[[nodiscard]] TopicExplanation explain_topic(const DomainView& domain,
                                             const std::string& topic,
                                             const store::StoreStatus& store,
                                             Now now);
[[nodiscard]] std::vector<std::string> topics_like(const DomainView& domain,
                                                   const std::string& topic);
// One sentence for each process whose endpoints cannot be discovered.
[[nodiscard]] std::vector<std::string> hidden_processes(const DomainView& domain, Now now);
// What tells the instances of a group apart, in words.
[[nodiscard]] std::string key_source(const ServedGroup& group);

// --- show.cpp
[[nodiscard]] ShownTopic show_topic(const DomainView& domain,
                                    const std::string& topic,
                                    const store::StoreStatus& store,
                                    Now now);

// --- limits.cpp
[[nodiscard]] LimitUses limit_uses(const DomainView& domain);
[[nodiscard]] std::vector<LimitStatus> limit_status(const DomainView& domain,
                                                    const store::StoreStatus& store);

}  // namespace durability::service
