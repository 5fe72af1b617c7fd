// Crash cover (`after: crash`): which writers are recorded, and whose samples are served. See
// durabilityd-ros2(7). Pure.
#pragma once

#include "service/core/publisher.hpp"
#include "service/core/served_groups.hpp"
#include "service/rules/contract_resolver.hpp"

#include <string_view>

namespace durability::service {

// A writer that offers TRANSIENT or PERSISTENT has requested durability, whatever the rule says.
[[nodiscard]] bool is_crash_cover(const TopicRule* rule, DurabilityKind offered);
[[nodiscard]] bool is_crash_cover(const ServedGroup& group);

// As judge(), and leaves alone what crash cover cannot stand in for by its QoS.
[[nodiscard]] ServeVerdict judge_qos(const TopicRule* rule,
                                     const GroupKey& key,
                                     const EndpointQos& qos);

// Why crash cover withholds the samples of the publisher, for people. Empty: it serves them.
[[nodiscard]] std::string_view why_withheld(const Publisher& publisher,
                                            const discovery::Location& reader);
// The same for a reader beside the publisher.
[[nodiscard]] inline std::string_view why_withheld(const Publisher& publisher) {
    return why_withheld(publisher, publisher.location);
}

// Whether deleting the writer disposes its stored instances. Crash cover withholds them instead.
[[nodiscard]] bool applies_autodispose(const ServedGroup& group,
                                       const discovery::EndpointData& writer);

}  // namespace durability::service
