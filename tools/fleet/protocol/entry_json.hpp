// Lists of entries in JSON, as heads and pin lists have them. Implemented in head.cpp.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/json.hpp"

#include <vector>

namespace durability::fleet {

[[nodiscard]] Json entries_json(const std::vector<Entry>& entries);
// Appends the entries of the member `key`. False if it is missing or has an invalid entry.
[[nodiscard]] bool read_entries(const Json& json, const char* key, std::vector<Entry>& entries);

}  // namespace durability::fleet
