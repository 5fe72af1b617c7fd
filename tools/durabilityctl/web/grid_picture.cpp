#include "durabilityctl/web/grid_picture.hpp"

#include "durabilityctl/sources/map_extents.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace durability::ctl {
namespace {

// `factor` is at least 1: the side of a pixel, in pixels of the original. `shade` gives those.
template <class Shade>
GridPicture shrunk(const GridPicture& original, std::size_t count, double factor, Shade shade) {
    const auto place = [factor](std::size_t at) {
        return static_cast<std::size_t>(static_cast<double>(at) / factor);
    };
    GridPicture picture{place(original.width - 1) + 1, place(original.height - 1) + 1};
    picture.metres_per_pixel = original.metres_per_pixel * factor;
    picture.cells.assign(picture.width * picture.height, ' ');
    for (std::size_t row = 0, at = 0; row < original.height && at < count; ++row) {
        const std::size_t first = place(row) * picture.width;
        for (std::size_t column = 0; column < original.width && at < count; ++column, ++at) {
            char& pixel = picture.cells[first + place(column)];
            pixel = std::max(pixel, shade(at));  // a blank is less than every digit
        }
    }
    return picture;
}

double longest_side(const GridPicture& picture) {
    return static_cast<double>(std::max(picture.width, picture.height));
}

}  // namespace

GridPicture picture_of(const wire::OccupancyGrid& grid) {
    if (grid.width == 0 || grid.height == 0) return {};
    GridPicture whole{grid.width, grid.height};
    if (extent_of(grid)) whole.metres_per_pixel = static_cast<double>(grid.resolution);
    const double factor = std::ceil(longest_side(whole) / message_picture_side);
    return shrunk(whole, grid.cells.size(), factor, [&](std::size_t at) {
        constexpr int fully_occupied = 99;
        const std::uint8_t cell = grid.cells[at];  // an int8, which is negative where unknown
        if (cell > INT8_MAX) return ' ';
        return static_cast<char>('0' + std::min<int>(cell, fully_occupied) / 10);
    });
}

void share_scale(std::span<GridPicture> pictures) {
    double scale = 0;
    for (const GridPicture& one : pictures) {
        if (one.cells.empty()) continue;
        const double factor = std::max(1.0, longest_side(one) / version_picture_side);
        scale = std::max(scale, one.metres_per_pixel * factor);
    }
    for (GridPicture& one : pictures) {
        if (one.cells.empty()) continue;
        one = shrunk(one, one.cells.size(), scale / one.metres_per_pixel, [&](std::size_t at) {
            return one.cells[at];
        });
    }
}

}  // namespace durability::ctl
