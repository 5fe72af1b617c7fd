// What a topic writes to the disk, in words. Pure.
#pragma once

#include "durabilityctl/views/overview.hpp"

#include <optional>
#include <string>

namespace durability::ctl {

// "2.7 GiB a day, at most every 1min"; empty for a topic that is not written to the disk.
[[nodiscard]] std::string disk_writes_text(const TopicStatus& topic);
// For a topic that writes more than 1 GB a day. `name` becomes Concern::about.
[[nodiscard]] std::optional<Concern> wear_concern(const TopicStatus& topic, std::string name);

}  // namespace durability::ctl
