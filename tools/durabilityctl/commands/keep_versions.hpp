// What `keep` does about the versions that a map had in memory.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/formats/topic_selector.hpp"

#include <string>

namespace durability::ctl {

// Waits until the versions of the selected maps have followed them to the disk. Returns a line for
// each map with versions, or an error if one stays in memory.
[[nodiscard]] Result<std::string> await_versions(Arguments arguments, const TopicSelector& topic);

}  // namespace durability::ctl
