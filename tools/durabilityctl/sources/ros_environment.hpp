// The ROS 2 variables of whoever runs the program, also when sudo has removed them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

struct RosVariable {
    std::string value;   // never empty: ROS 2 treats an empty variable as unset
    std::string origin;  // "sudo, process 812"; empty: this program's own environment
};
using RosEnvironment = std::map<std::string, RosVariable, std::less<>>;

// The variables that affect discovery and security, and those that name the distribution and the
// middleware.
[[nodiscard]] RosEnvironment read_ros_environment();

// One of those variables, or AMENT_PREFIX_PATH; empty if it is not set.
[[nodiscard]] std::string callers_variable(std::string_view name);

// The folders in which the caller's ROS 2 packages are installed, the first choice first.
[[nodiscard]] std::vector<std::string> callers_packages();

}  // namespace durability::ctl
