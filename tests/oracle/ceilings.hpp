// How often each excuse may be needed in the simulator's scenarios. A ceiling only falls.
#pragma once

#include "oracle/report.hpp"

namespace oracle {

// One line for each ceiling that is exceeded. `tally` is of the seeds from 1 on.
[[nodiscard]] std::string above_ceilings(const Tally& tally);

}  // namespace oracle
