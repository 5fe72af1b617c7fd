// Between the files of a Nav2 map and a nav_msgs/OccupancyGrid. Pure.
#pragma once

#include "state/map/map_image.hpp"
#include "state/map/map_loader.hpp"
#include "state/map/map_yaml.hpp"

#include "base/time.hpp"

#include <cstdint>
#include <optional>

namespace durability::state {

struct LoadedMap {
    Buffer message;                      // serialized, in the frame "map"
    std::uint64_t differing_cells{0};    // to which the other loader gives another value
    std::uint64_t missing_obstacles{0};  // of those: occupied for the other loader
};
// The message has the time `now`. Errors: those of read_image().
[[nodiscard]] Result<LoadedMap> grid_of_map(const MapSettings& settings,
                                            ByteView image,
                                            MapLoader loader,
                                            WallTime now,
                                            std::uint64_t most_cells = most_map_cells);
// The bytes of that message.
[[nodiscard]] std::uint64_t grid_message_size(ImageSize size);

// The default thresholds of Nav2's map_saver, as cell values. Both are inclusive.
inline constexpr std::uint8_t highest_free_cell = 25;
inline constexpr std::uint8_t lowest_occupied_cell = 65;

// What the values from 1 to 99 mean.
enum class GridKind : std::uint8_t {
    map,  // probabilities, which need thresholds: a costmap takes all below 100 for free space
    mask  // data such as speed limits, which must stay exact
};

struct MapFiles {
    MapSettings settings;  // without the name of the image
    std::uint32_t width{0};
    std::uint32_t height{0};
    std::uint64_t shaded_cells{0};  // of the grid: those from 1 to 99
    Buffer image;                   // PNG in scale mode, else PGM
};
// Without a `mode`, a mask with shaded cells is raw, and any other grid trinary. A cell outside 0
// to 100 becomes unknown. Errors: corrupt (the message is no grid that a map can hold), and that of
// encode_png().
[[nodiscard]] Result<MapFiles> map_of_grid(ByteView message,
                                           GridKind kind,
                                           std::optional<MapMode> mode = std::nullopt);

}  // namespace durability::state
