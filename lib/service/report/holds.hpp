// The rule's `hold`, as it concerns `durabilityctl wait`, which stands in for the first reader.
#pragma once

#include "service/report/report.hpp"

#include <vector>

namespace durability::service {

// The sources whose samples wait for a publisher, or have done so.
[[nodiscard]] std::vector<Guid> sources_with_hold(const DomainView& domain,
                                                  const ServedGroup& group);

// How long a reader that started now would wait for a publisher.
[[nodiscard]] Duration remaining_hold(const DomainSnapshot& domain, const ServedGroup& group);

}  // namespace durability::service
