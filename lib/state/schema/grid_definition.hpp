// The layout of nav_msgs/msg/OccupancyGrid, so that a map can be decoded without ROS 2.
#pragma once

#include "model/group.hpp"

namespace durability::state {

[[nodiscard]] MessageDefinition grid_definition();

}  // namespace durability::state
