// export --map NAME: the newest OccupancyGrid of a topic as the files of a Nav2 map.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "state/topic_samples.hpp"

namespace durability::ctl {

// Errors: not_found (no grid), permission (a protected topic that --topic does not name), in_use (a
// file exists, without --force), and those of the source and of state::map_of_grid().
[[nodiscard]] Outcome export_map(const state::TopicState& topic, const Arguments& arguments);

}  // namespace durability::ctl
