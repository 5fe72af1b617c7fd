// A served group: what is recorded and replayed together (semantics.md, section 2).
#pragma once

#include "base/bytes.hpp"
#include "durability/contract.hpp"
#include "model/protection.hpp"
#include "model/qos.hpp"

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

namespace durability {

// What makes two writers members of one group: everything that decides which readers match.
// Partitions are sorted and without duplicates; {""} and {} are the same and stored as {}.
struct GroupKey {
    std::string topic;
    std::string type;
    bool keyed{false};
    std::vector<std::string> partitions;
    std::int16_t representation{0};
    DurabilityKind durability{DurabilityKind::transient_local};
    OwnershipKind ownership{OwnershipKind::shared};
    Presentation presentation{};
    // The minimal type id of a writer whose type has the name, but not the description, of the
    // topic's first one; empty for that.
    Buffer type_hash;
    // Its writers keep to this host (loopback alone), and so does what they wrote.
    bool stays_on_host{false};
    // The encoded DEADLINE, LIVELINESS, LATENCY_BUDGET, DESTINATION_ORDER, DisablePositiveACKs and
    // ROS 2 type hash of writers that differ in these from the topic's first writer; empty for the
    // group of the first writer.
    Buffer offer{};
    // What protected the samples when they were recorded.
    Protection protection{};
    friend auto operator<=>(const GroupKey&, const GroupKey&) = default;
};

// The text that defines a type, as a bag has it.
struct MessageDefinition {
    std::string encoding;  // "ros2msg", "ros2idl", "omgidl"
    std::string text;      // empty: there is no definition
    friend bool operator==(const MessageDefinition&, const MessageDefinition&) = default;
};

// Stored once per group, so that a restart needs no writer.
struct GroupMeta {
    GroupKey key;
    // The first writer's QoS, mirrored by the replay writer (fact sheet 3.5).
    EndpointQos qos;
    Contract contract;
    ContractSource contract_source{ContractSource::daemon_default};
    StorageKind storage{StorageKind::disk};
    // What qos.type_information names: serialized TypeObjects; all, those of the complete type
    // alone (Fast DDS 3 gives no others), or none.
    std::vector<Buffer> type_objects;
    // The writers offer DisablePositiveACKs of Fast DDS, which a reader may require.
    bool disable_positive_acks{false};
    MessageDefinition definition{};  // from an import
    friend bool operator==(const GroupMeta&, const GroupMeta&) = default;
};

// Semantics, section 3: a rule wins, and so does its removal; what nobody announces follows the
// configuration; what the first writer announced stays in force. Whether the contract of `given`
// takes the place of that of `in_force`.
[[nodiscard]] inline bool takes_effect(const GroupMeta& in_force, const GroupMeta& given) {
    const bool is_by_rule = in_force.contract_source == ContractSource::rule ||
                            given.contract_source == ContractSource::rule;
    const bool is_unannounced = in_force.contract_source == ContractSource::daemon_default &&
                                given.contract_source == ContractSource::daemon_default;
    return is_by_rule || is_unannounced ||
           in_force.qos.durability_service == given.qos.durability_service;
}

// How long the samples of an ended writer stay; max(): without a limit.
[[nodiscard]] inline std::chrono::nanoseconds delay_after_writer(const Contract& contract) {
    return contract.cleanup == ContractCleanup::ended ? contract.cleanup_delay
                                                      : std::chrono::nanoseconds::max();
}

// Small, dense, valid for one run of the process.
using GroupHandle = std::uint32_t;

}  // namespace durability
