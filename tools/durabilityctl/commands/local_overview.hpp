// The overview of a daemon's status, with what this computer shows beside it.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/views/overview.hpp"

namespace durability::ctl {

[[nodiscard]] Overview local_overview(const Arguments& arguments, const ServiceStatus& status);

}  // namespace durability::ctl
