// Adds reloads, power cuts, a second daemon and readers that share a process to a scenario.
#pragma once

#include "oracle/scenario.hpp"

namespace oracle {

// `scenario` is from generate() for the simulator. Its steps keep their order, but may be delayed.
// The disturbances follow from its seed, by a random stream of their own.
[[nodiscard]] Scenario disturb(Scenario scenario);

}  // namespace oracle
