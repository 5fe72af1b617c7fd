// The process of a participant on this host, and its process group. A shell gives each command a
// group of its own, systemd each unit, and `ros2 launch` leaves its nodes in that group. Where no
// process is found, the control group still tells containers and units apart.
#pragma once

#include "discovery/participant_data.hpp"
#include "service/core/domain_options.hpp"

#include <cstdint>

namespace durability::runtime {

// The daemon's own process group is no evidence, because all that one script starts is in it.
[[nodiscard]] service::LocalProcess find_process(const discovery::ParticipantData& participant);
// 0: no evidence.
[[nodiscard]] std::uint64_t find_control_group(const discovery::ParticipantData& participant);

}  // namespace durability::runtime
