// How often each excuse may be needed in the simulator's scenarios. A rate here only falls.
#pragma once

#include "oracle/tally.hpp"

namespace oracle {

// One line for each ceiling that is exceeded. Faults have no ceiling: each one fails its scenario.
[[nodiscard]] std::string above_ceilings(const Tally& tally);

}  // namespace oracle
