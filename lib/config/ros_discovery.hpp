// How the nodes that run with a ROS 2 environment discover each other, by the rules of rcl,
// rmw_fastrtps and Fast DDS. Reads the profile files that the environment names, and prints
// nothing.
#pragma once

#include "config/ros_variables.hpp"
#include "durability/error.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability::config {

struct RosDiscovery {
    std::optional<std::uint32_t> domain;  // empty: not set, so the nodes use domain 0
    bool localhost_only{false};           // no automatic discovery beyond this host
    bool ipv6{false};                     // the nodes use UDP over IPv6
    std::vector<std::string> peers;       // HOST[:PORT]
    std::vector<std::string> servers;     // HOST:PORT
    std::string keystore;                 // of SROS 2; empty: the nodes use no DDS Security
    std::vector<std::string> notes;       // sentences on values that are ignored or surprising
};

// Errors: configuration, for a value that the nodes or the daemon cannot use.
[[nodiscard]] Result<RosDiscovery> discovery_of(const RosEnvironment& environment);

}  // namespace durability::config
