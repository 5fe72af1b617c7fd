// Which earlier states a head keeps. A version that is dropped becomes a spent place.
#pragma once

#include "fleet/protocol/head.hpp"

#include <vector>

namespace durability::fleet {

// For each topic, beside its current state.
inline constexpr std::size_t robot_versions = 3;
inline constexpr std::size_t site_versions = 5;

// Gives `replaced` the next number, and drops the topic's versions that have the same values or are
// beyond the newest `depth`. Returns those that were dropped only to keep the head small.
std::vector<Entry> add_version(Head& head, Entry replaced, std::size_t depth);

// Drops the oldest versions until their sizes add up to `bytes`, but never the newest of a topic.
// Returns them.
std::vector<Entry> drop_versions_for_space(Head& head, std::uint64_t bytes);

}  // namespace durability::fleet
