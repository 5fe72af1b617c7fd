// What the meaning of a vendor's profile depends on, besides its text and the ROS 2 variables.
#pragma once

#include "model/ip_address.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace durability::config {

struct InterfaceAddress {
    std::string interface;
    IpAddress address;
    IpAddress netmask;
};

struct NodeHost {
    // The whole environment, because a profile may refer to any variable.
    std::map<std::string, std::string, std::less<>> variables;
    std::string directory;                    // the working directory; empty if it is unknown
    std::vector<InterfaceAddress> addresses;  // of the interfaces that are up
};

// That of this process.
[[nodiscard]] NodeHost own_node_host();

}  // namespace durability::config
