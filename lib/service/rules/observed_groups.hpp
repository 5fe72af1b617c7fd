// A writer that is too weak for the rules, such as a TRANSIENT_LOCAL one without a rule, still
// changes the instances of a topic that the daemon keeps. Its group is therefore *observed*: it is
// recorded, and a sample of it is served only in place of a kept value that it outdates.
#pragma once

#include "service/core/served_groups.hpp"
#include "service/rules/contract_resolver.hpp"

namespace durability::service {

[[nodiscard]] bool is_observed(const ServedGroup& group);
// A group with requested durability whose values the samples of `key` can outdate, one on disk if
// possible. Null: there is none.
[[nodiscard]] const ServedGroup* kept_beside(const ServedGroups& groups, const GroupKey& key);
// As judge_qos(), but a writer that is to be observed is served.
[[nodiscard]] ServeVerdict judge_beside(const ServedGroups& groups,
                                        const TopicRule* rule,
                                        const GroupKey& key,
                                        const EndpointQos& qos);

}  // namespace durability::service
