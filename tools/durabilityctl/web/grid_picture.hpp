// A nav_msgs/msg/OccupancyGrid, small enough to be drawn by a page. Where one pixel stands for
// several cells, it shows the most occupied of them, so that thin walls stay. Pure.
#pragma once

#include "wire/occupancy_grid.hpp"

#include <cstddef>
#include <span>
#include <string>

namespace durability::ctl {

struct GridPicture {
    std::size_t width{0};
    std::size_t height{0};
    // A character for each pixel, row by row, as in the message: blank where nothing is known, else
    // '0' (free) to '9' (occupied). Empty for a grid without cells.
    std::string cells{};
    double metres_per_pixel{1};
};

// The longest sides in pixels.
inline constexpr std::size_t message_picture_side = 400;
inline constexpr std::size_t version_picture_side = 160;
inline constexpr std::size_t large_picture_side = 2'048;

[[nodiscard]] GridPicture picture_of(const wire::OccupancyGrid& grid,
                                     std::size_t side = message_picture_side);
// Brings the pictures to one scale, at which none is larger than version_picture_side.
void share_scale(std::span<GridPicture> pictures);

}  // namespace durability::ctl
