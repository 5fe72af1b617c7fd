// The process group of a participant on this host. A shell gives each command a group of its own,
// systemd each unit, and `ros2 launch` leaves its nodes in that group. Where no process group is
// found, the control group still tells containers and units apart.
#pragma once

#include "discovery/participant_data.hpp"

#include <cstdint>

namespace durability::runtime {

// 0: no evidence, because the process is not found, or because it is in the daemon's own group, as
// everything is that one script starts.
[[nodiscard]] std::uint32_t find_process_group(const discovery::ParticipantData& participant);
// 0: no evidence.
[[nodiscard]] std::uint64_t find_control_group(const discovery::ParticipantData& participant);

}  // namespace durability::runtime
