// The situations that the generated days must contain for a clean result to mean something.
#pragma once

#include "sim/days/player.hpp"

#include <map>
#include <set>
#include <string_view>

namespace durability::test::days {

// Every situation by name, and whether it occurs in the day. `without` is the run without daemons.
[[nodiscard]] std::map<std::string_view, bool> situations_of(const Plan& plan,
                                                             const Trace& without);

// The situations in which the day requires or forbids the cover of a process that ran alone, or
// only with its launcher.
inline constexpr std::size_t lone_situation_count = 8;
[[nodiscard]] std::set<std::string_view> lone_situations(const Plan& plan);

}  // namespace durability::test::days
