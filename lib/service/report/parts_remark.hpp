// What `durabilityctl explain` says about a topic that several nodes publish.
#pragma once

#include "service/core/source_table.hpp"

#include <string>

namespace durability::service {

// Says that the group has a part for each node, or how to ask for that if an ended node's sample
// competes with another node's. Empty in all other cases.
[[nodiscard]] std::string parts_remark(const ServedGroup& group, const SourceTable& sources);

}  // namespace durability::service
