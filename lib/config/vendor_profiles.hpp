// Finds the vendors' profiles that a ROS 2 environment selects, and combines them.
#pragma once

#include "config/node_host.hpp"
#include "config/ros_discovery.hpp"

#include <string>
#include <string_view>

namespace durability::config {

// Adds what the profiles say to `nodes`, which has the result of the other variables. `environment`
// has only the variables that the nodes read, and no empty ones.
void add_vendor_profiles(const RosEnvironment& environment,
                         const NodeHost& host,
                         RosDiscovery& nodes);

// The sentence for RosDiscovery::skipped on a file that cannot be read.
[[nodiscard]] std::string unreadable_file(std::string_view source, const Error& error);

}  // namespace durability::config
