// The sizes of stored maps in metres, which only their messages have.
#pragma once

#include "state/state_source.hpp"

#include "wire/occupancy_grid.hpp"

#include <optional>

namespace durability::ctl {

// Nothing for a grid without cells, or whose resolution is no positive number.
[[nodiscard]] std::optional<MapExtent> extent_of(const wire::OccupancyGrid& grid);
// Sets TopicVersion::extent for each state of the history that is a readable occupancy grid.
void add_map_extents(state::StateSource& source, TopicHistory& history);

}  // namespace durability::ctl
