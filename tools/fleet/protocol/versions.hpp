// Which earlier states a head keeps. A version that is dropped becomes a spent place.
#pragma once

#include "fleet/protocol/head.hpp"

#include "base/time.hpp"

#include <vector>

namespace durability::fleet {

// For each topic, beside its current state.
inline constexpr std::size_t robot_versions = 3;
inline constexpr std::size_t site_versions = 5;

// Entry::since for a state that was `published` by another source than `replaced`, which may be
// null. The state is at most `age` old, where that is known. Errs towards an earlier time.
[[nodiscard]] std::uint64_t estimate_since(std::uint64_t published,
                                           const Entry* replaced,
                                           std::optional<Duration> age);
// Notes for how long `replaced` has stood. `successor` is null for a delete.
void end_state(Entry& replaced, const Entry* successor);
// Gives `replaced` the next number, and drops the topic's versions that have the same values or
// that rotate out of `depth` places, as the daemon's do. Returns those that were dropped only to
// keep the head small.
std::vector<Entry> add_version(Head& head, Entry replaced, std::size_t depth);

// Drops the oldest versions until their sizes add up to `bytes`, but never the newest of a topic.
// Returns them.
std::vector<Entry> drop_versions_for_space(Head& head, std::uint64_t bytes);

}  // namespace durability::fleet
