// The ROS 2 variables of whoever runs the program, also when sudo has removed them.
#pragma once

#include "config/ros_variables.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

using config::RosEnvironment;
using config::RosVariable;

// The variables that affect discovery and security, and those that name the distribution and the
// middleware.
[[nodiscard]] RosEnvironment read_ros_environment();

// The whole environment, for the variables that a vendor's profile refers to.
[[nodiscard]] RosEnvironment read_whole_environment();

// One of the ROS 2 variables, or AMENT_PREFIX_PATH; empty if it is not set.
[[nodiscard]] std::string callers_variable(std::string_view name);

// Whether the nodes that the caller starts next are confined to localhost.
[[nodiscard]] bool is_caller_confined();

// The folders in which the caller's ROS 2 packages are installed, the first choice first.
[[nodiscard]] std::vector<std::string> callers_packages();

}  // namespace durability::ctl
