// A restart of the service: whether the daemon needs one, and carrying it out through systemd.
#pragma once

#include "durabilityctl/cli/command.hpp"

#include <optional>
#include <string>
#include <vector>

namespace durability::ctl {

// The options that wait for a restart. Nothing: no daemon answers at once.
[[nodiscard]] std::optional<std::vector<std::string>> pending_options(const std::string& socket);

// Names a pending restart on standard error, unless the command shows it itself or asks no daemon.
void warn_of_pending_restart(const Command& command, const Arguments& arguments);

// Whether systemd is running and has the unit of this installation's daemon.
[[nodiscard]] bool has_service_unit();

// Returns when the daemon is ready. Errors: unavailable.
[[nodiscard]] Status restart_service();

}  // namespace durability::ctl
