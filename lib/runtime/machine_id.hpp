// What tells this machine from another one with a copy of its disk.
#pragma once

#include "base/bytes.hpp"

#include <string>

namespace durability::runtime {

// The kernel's id of this boot; empty if it cannot be read.
[[nodiscard]] std::string boot_id(const std::string& root = "");

// The same at every start on this machine, and another one elsewhere: made of /etc/machine-id and
// the serial number of the board, where there is one. A copied disk often brings the former along.
// Without a machine id (in most containers) it lasts as long as the machine is not booted. Only a
// hash: the id itself is not to be shown around (machine-id(5)). `root`: "" but in tests.
[[nodiscard]] Buffer machine_id(const std::string& root = "");

}  // namespace durability::runtime
