// Detects a store inside systemd's PrivateTmp, which is deleted whenever the service stops.
#pragma once

#include "config/loader.hpp"

#include <istream>
#include <vector>

namespace durability::daemon {

// An error for store.directory and a warning for store.runtime_directory. `mountinfo` has the
// format of /proc/self/mountinfo.
[[nodiscard]] std::vector<config::Problem> check_private_tmp(const config::Loaded& loaded,
                                                             std::istream& mountinfo);

}  // namespace durability::daemon
