// What names an endpoint of ours across runs: everything that makes it that endpoint. Its entity id
// is stored under this name, and belongs to the groups that have it. Pure.
#pragma once

#include "model/group.hpp"
#include "service/core/identity.hpp"

#include <string>
#include <vector>

namespace durability::service {

// The ingest reader that groups share whatever durability their writers offer.
[[nodiscard]] std::string reader_name(const GroupKey& key, ReliabilityKind reliability);
// One for groups of that durability alone, because the shared one requests more than they offer.
[[nodiscard]] std::string reader_name_apart(const std::string& shared, DurabilityKind durability);
[[nodiscard]] std::string writer_name(const GroupKey& key);

// Every endpoint that a group has, or may come to have.
[[nodiscard]] std::vector<std::string> endpoint_names(Side side, const GroupKey& key);

}  // namespace durability::service
