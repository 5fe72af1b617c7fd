// Ties a domain's memory directory to one boot. A tmpfs does that by itself. On a disk, as in a
// container or under a user's installation prefix, a crashed node's command would otherwise be
// replayed after a reboot. Both functions do nothing where the kernel's boot id is hidden.
#pragma once

#include "durability/error.hpp"

#include <string>

namespace durability::runtime {

// Renames a directory that an earlier boot has marked to DIRECTORY.previous-boot, replacing the
// last such directory. An unmarked directory stays.
[[nodiscard]] Status retire_if_of_earlier_boot(const std::string& directory);

// Creates the empty file DIRECTORY.boot-<boot id>.
[[nodiscard]] Status mark_with_boot(const std::string& directory);

}  // namespace durability::runtime
