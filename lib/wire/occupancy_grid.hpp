// A serialized nav_msgs/OccupancyGrid.
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace durability::wire {

inline constexpr std::string_view occupancy_grid_type = "nav_msgs::msg::dds_::OccupancyGrid_";

// The message without its two times.
struct OccupancyGrid {
    std::string frame;
    float resolution{0};  // metres per cell
    std::uint32_t width{0};
    std::uint32_t height{0};
    std::array<double, 3> position{};
    std::array<double, 4> orientation{0, 0, 0, 1};  // x, y, z, w
    ByteView cells{};                               // row by row, from the origin; borrowed
};

// Nothing if the payload is malformed. The number of cells need not fit width and height.
[[nodiscard]] std::optional<OccupancyGrid> decode_occupancy_grid(ByteView payload);
// The same without `cells`, of a payload that may end within them.
[[nodiscard]] std::optional<OccupancyGrid> decode_grid_front(ByteView payload);
// All of the payload that precedes its `cells` cells; `grid.cells` is not used. `time` becomes
// header.stamp and info.map_load_time.
[[nodiscard]] Buffer encode_grid_front(const OccupancyGrid& grid,
                                       std::uint32_t cells,
                                       WallTime time);

}  // namespace durability::wire
