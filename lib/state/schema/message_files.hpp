// Message definitions of ROS 2 that are installed on this machine.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::state {

// Where packages are: the folders of `prefix_path`, the AMENT_PREFIX_PATH that a setup.bash sets,
// then every release below /opt/ros, the latest first.
[[nodiscard]] std::vector<std::string> package_folders(std::string_view prefix_path);

// The text of "nav_msgs/msg/OccupancyGrid" in the first folder that has it. Error: not_found, with
// what can be done.
[[nodiscard]] Result<std::string> find_definition(const std::vector<std::string>& folders,
                                                  const std::string& type);

}  // namespace durability::state
