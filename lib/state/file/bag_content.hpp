// Turns the state that BagScan found into the content of topics, as if latched ROS 2 publishers
// had written it.
#pragma once

#include "state/file/bag_scan.hpp"
#include "state/recording.hpp"

#include <memory>

namespace durability::state {

[[nodiscard]] std::unique_ptr<Recording> recording_of(BagState state);

}  // namespace durability::state
