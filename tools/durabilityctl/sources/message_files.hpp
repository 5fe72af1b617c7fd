// Message definitions of ROS 2 that are installed on this machine.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <vector>

namespace durability::ctl {

// Where packages are: the folders of AMENT_PREFIX_PATH, which a setup.bash sets, then every release
// below /opt/ros, the latest first.
[[nodiscard]] std::vector<std::string> package_folders();

// The text of "nav_msgs/msg/OccupancyGrid" in the first folder that has it. Error: not_found, with
// what can be done.
[[nodiscard]] Result<std::string> find_definition(const std::vector<std::string>& folders,
                                                  const std::string& type);

}  // namespace durability::ctl
