// The names that the daemon and durability-fleet must read alike (lib/control/PROTOCOL.md).
#pragma once

#include "model/topic_content.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability {

// `patterns` are over DDS names, as in the daemon's rules.
[[nodiscard]] bool matches_any_pattern(const std::vector<std::string>& patterns,
                                       const std::string& topic);

// The origin of a put that delivers or restores the state of `member`. Links of all releases send
// this text and stores keep it, so it must not change.
[[nodiscard]] std::string fleet_origin(std::string_view member);
[[nodiscard]] bool is_fleet_origin(std::string_view origin);

// Stands for one state of one topic in a BackupReport: 16 hexadecimal digits.
[[nodiscard]] std::string backup_mark(std::string_view topic, const Revision& revision);

}  // namespace durability
