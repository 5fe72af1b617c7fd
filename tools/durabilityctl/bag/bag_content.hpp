// Turns the state that BagScan found into the content of topics, as if latched ROS 2 publishers
// had written it.
#pragma once

#include "durabilityctl/bag/bag_scan.hpp"
#include "durabilityctl/bag/recording.hpp"

#include <memory>

namespace durability::ctl {

[[nodiscard]] std::unique_ptr<Recording> recording_of(BagState state);

}  // namespace durability::ctl
