// For --check-config: whether the user of the systemd unit can read the configuration, which the
// caller has read with its own rights.
#pragma once

#include "config/loader.hpp"

#include <vector>

namespace durability::daemon {

// Errors for the installed configuration, with which the service would not start. For any other,
// warnings if the caller is root. Nothing where the service's user does not exist.
[[nodiscard]] std::vector<config::Problem> check_file_access(const config::Sources& sources,
                                                             const config::Loaded& loaded);

}  // namespace durability::daemon
