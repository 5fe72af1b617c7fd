// How safe the stored topics are: the fleet's backup, the disk's free space, and damaged versions.
// Pure.
#pragma once

#include "durabilityctl/views/overview.hpp"

namespace durability::ctl {

// "Backed up 2 min ago; /site_map current; 41.0 GiB free." Empty if nothing is on disk or in a
// fleet.
[[nodiscard]] std::string safekeeping_line(const ServiceStatus& status);
[[nodiscard]] std::vector<Concern> safekeeping_concerns(const ServiceStatus& status);

}  // namespace durability::ctl
