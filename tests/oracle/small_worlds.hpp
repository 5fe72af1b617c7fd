// Every small world: two writers, one reader and two keys, with their steps in any order, and an
// outage of the daemon or the link from any step to any other.
#pragma once

#include "oracle/scenario.hpp"

#include <vector>

namespace oracle {

// `pause` lies between two steps.
[[nodiscard]] std::vector<Scenario> small_worlds(Time pause);

}  // namespace oracle
