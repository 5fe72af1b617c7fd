// Checks the addresses of a configuration against network.ipv6.
#pragma once

#include "config/loader.hpp"

#include <vector>

namespace durability::config {

// Without the option, each IPv6 entry is an error. With it, a deny list that lets all of IPv6 pass
// gets a warning.
void check_address_families(const Loaded& loaded, std::vector<Problem>& problems);

}  // namespace durability::config
