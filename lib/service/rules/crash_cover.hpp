// Crash cover (the rule options `after` and `until`): its policy, and which writers it records. See
// durabilityd-ros2(7). Pure.
#pragma once

#include "service/core/served_groups.hpp"
#include "service/rules/contract_resolver.hpp"

namespace durability::service {

// A writer that offers TRANSIENT or PERSISTENT has requested durability, whatever the rule says.
[[nodiscard]] ServePolicy policy_of(const TopicRule* rule, DurabilityKind offered);
// Sets the group's rule, and the policy that follows from it.
void set_rule(ServedGroup& group, const TopicRule* rule);

// As judge(), and leaves alone what crash cover cannot stand in for by its QoS.
[[nodiscard]] ServeVerdict judge_qos(const TopicRule* rule,
                                     const GroupKey& key,
                                     const EndpointQos& qos);

// Whether deleting the writer disposes its stored instances. Crash cover withholds them instead.
[[nodiscard]] bool applies_autodispose(const ServedGroup& group,
                                       const discovery::EndpointData& writer);

}  // namespace durability::service
