// Which rule applies to a topic, what it serves, and which contract follows (semantics.md, 2 and
// 3). Pure.
#pragma once

#include "base/time.hpp"
#include "config/rule_lookup.hpp"
#include "durability/config.hpp"
#include "durability/contract.hpp"
#include "model/group.hpp"
#include "model/group_values.hpp"
#include "model/qos.hpp"
#include "model/shown_topic.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::service {

// The first rule whose topic, type, kind and partition match; of several partitions one suffices.
[[nodiscard]] const TopicRule* find_rule(std::span<const TopicRule> rules,
                                         std::string_view topic,
                                         std::string_view type,
                                         std::span<const std::string> partitions);
[[nodiscard]] inline const TopicRule* find_rule(std::span<const TopicRule> rules,
                                                const GroupKey& key) {
    return find_rule(rules, key.topic, key.type, key.partitions);
}

enum class ServeVerdict : std::uint8_t {
    serve,
    volatile_writer,  // offers VOLATILE: there is nothing to keep
    too_weak,         // offers less than what is served for this topic
    denied,           // a rule says `never`
    internal_topic,   // of the middleware or of ROS 2 itself, and no rule names it
    no_room,          // to be served, but limits.served_groups is reached; judge() never says this
    // Crash cover leaves these writers alone (rules/crash_cover.hpp):
    silence_is_signal,  // finite liveliness lease or deadline
    best_effort,
    tool,
    unnamed_node,  // not known yet to be a node or a tool
    other_host,
    stream,  // a writer of the topic publishes continuously
    // Under any rule:
    confined_elsewhere,
    access_denied,  // by the daemon's own grant; TopicAccess::denial() has the details
};

// Whether a writer that offers `offered` under this topic and rule (nullptr: none) is served.
// Internal topics are served only where the rule names them (model/ros_names.hpp).
[[nodiscard]] ServeVerdict judge(const TopicRule* rule,
                                 std::string_view topic,
                                 DurabilityKind offered);

// For ServeVerdict::too_weak: whether `keep --after-crash` would have the writer served.
[[nodiscard]] bool lacks_cover(const TopicRule* rule,
                               std::string_view topic,
                               DurabilityKind offered);

// A verdict for people: why a writer of `topic` is not served, and what would have it served.
struct ServeReason {
    std::string text;
    std::string cure;
};
[[nodiscard]] ServeReason explain(ServeVerdict verdict,
                                  const TopicRule* rule,
                                  std::string_view topic,
                                  DurabilityKind offered);

// The weakest durability served under the rule: what the ingest reader requests, so that it matches
// exactly the writers that are served and no other waits for its acknowledgements.
[[nodiscard]] DurabilityKind weakest_served(const TopicRule* rule);

// How long late readers of a topic wait for a publisher after a start of the machine. ROS 2 nodes
// may take the first message that comes, and ignore the second.
[[nodiscard]] Duration hold_of(const TopicRule* rule);

// See TopicRule::flush.
[[nodiscard]] inline Duration flush_of(const TopicRule* rule) {
    return rule == nullptr ? Duration{} : rule->flush;
}
// See TopicRule::versions.
[[nodiscard]] inline std::uint64_t versions_of(const TopicRule* rule) {
    return rule == nullptr ? default_versions : rule->versions;
}

// Calls `visit` with each field of a contract, where a contract has it, and where a rule does.
template <class Visit>
void for_each_field(Visit visit) {
    using enum ContractField;
    using Rule = ContractOverride;
    visit(history, &Contract::history, &Rule::history);
    visit(depth, &Contract::depth, &Rule::depth);
    visit(max_samples, &Contract::max_samples, &Rule::max_samples);
    visit(max_instances, &Contract::max_instances, &Rule::max_instances);
    visit(max_samples_per_instance,
          &Contract::max_samples_per_instance,
          &Rule::max_samples_per_instance);
    visit(cleanup_delay, &Contract::cleanup_delay, &Rule::cleanup_delay);
    visit(scope, &Contract::scope, &Rule::scope);
    visit(max_bytes, &Contract::max_bytes, &Rule::max_bytes);
    visit(max_age, &Contract::max_age, &Rule::max_age);
    visit(cleanup, &Contract::cleanup, &Rule::cleanup);
}

struct ResolvedContract {
    Contract contract;
    ContractSource source{ContractSource::daemon_default};

    void apply_to(GroupMeta& meta) const {
        meta.contract = contract;
        meta.contract_source = source;
    }
};

// Per group of fields: rule, else announced, else daemon default. An announced policy equal to the
// DDS default counts as unset, and so does an announced cleanup delay of 0 s: it is what every
// application announces that sets the history alone, and taken literally it would discard history
// with its writer.
[[nodiscard]] ResolvedContract resolve(const TopicRule* rule,
                                       const std::optional<DurabilityServiceQos>& announced,
                                       const Contract& daemon_default);

// The same for a group. A requested history has scope `node` only if its rule says so. Otherwise
// its limits count over the topic, and so across the restarts of its nodes. An announced cleanup
// delay does not shorten what `keep`, or a like rule for a latched ROS 2 topic, has promised.
[[nodiscard]] ResolvedContract resolve_group(const TopicRule* rule,
                                             const GroupMeta& meta,
                                             const Contract& daemon_default);

// Whether the rule itself asks that a restarted node replaces its samples.
[[nodiscard]] inline bool names_node_scope(const TopicRule* rule) {
    return rule != nullptr && (rule->each_node || rule->contract.scope == ContractScope::node);
}

using config::resolve_storage;

// The same for a topic that has something stored. What is on disk goes to memory only by a rule
// with its exact name: the one that had it there may be missing, as on another robot or after a new
// installation, and the next reboot would take everything.
[[nodiscard]] StorageKind storage_of_stored(const TopicRule* rule, const GroupMeta& stored);

}  // namespace durability::service
