// Between the files of a Nav2 map and a nav_msgs/OccupancyGrid. Reading follows the map_server of
// ROS 2 Humble. Pure.
#pragma once

#include "state/map/map_image.hpp"
#include "state/map/map_yaml.hpp"

#include "base/time.hpp"

#include <string>

namespace durability::state {

// The serialized message, in the frame "map" and with the time `now`. Errors: those of
// read_image().
[[nodiscard]] Result<Buffer> grid_of_map(const MapSettings& settings,
                                         ByteView image,
                                         WallTime now,
                                         std::uint64_t most_cells = most_map_cells);

struct MapFiles {
    MapSettings settings;  // without the name of the image
    std::uint32_t width{0};
    std::uint32_t height{0};
    Buffer image;  // PGM
};
// Files that load as the same cells: trinary if that is enough, else raw. A cell outside 0 to 100
// becomes unknown. Error: corrupt (the message is no grid that a map can hold).
[[nodiscard]] Result<MapFiles> map_of_grid(ByteView message);

}  // namespace durability::state
