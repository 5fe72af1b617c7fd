// The situations that the generated days must contain for a clean result to mean something.
#pragma once

#include "sim/days/player.hpp"

#include <map>
#include <string_view>

namespace durability::test::days {

// Every situation by name, and whether it occurs in the day. `without` is the run without daemons.
[[nodiscard]] std::map<std::string_view, bool> situations_of(const Plan& plan,
                                                             const Trace& without);

}  // namespace durability::test::days
