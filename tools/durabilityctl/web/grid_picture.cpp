#include "durabilityctl/web/grid_picture.hpp"

#include "durabilityctl/sources/map_extents.hpp"

#include "base/byte_strings.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <vector>

namespace durability::ctl {
namespace {

// Keeps the greater of each two bytes, taken as int8. Blocks of a fixed size get vector
// instructions.
void keep_greatest(std::span<std::int8_t> greatest, ByteView row) {
    std::array<std::int8_t, 16> block{};
    std::size_t at = 0;
    for (; at + block.size() <= row.size(); at += block.size()) {
        std::memcpy(block.data(), &row[at], block.size());
        for (std::size_t i = 0; i < block.size(); ++i)
            greatest[at + i] = std::max(greatest[at + i], block[i]);
    }
    for (; at < row.size(); ++at)
        greatest[at] = std::max(greatest[at], static_cast<std::int8_t>(row[at]));
}

// `factor` is at least 1: the side of a pixel, in `cells` of the original. `shade` gives the
// character for a cell, and never a smaller one for a greater cell.
template <class Shade>
GridPicture shrunk(const GridPicture& original, ByteView cells, double factor, Shade shade) {
    const auto place = [factor](std::size_t at) {
        return static_cast<std::size_t>(static_cast<double>(at) / factor);
    };
    GridPicture picture{place(original.width - 1) + 1, place(original.height - 1) + 1};
    picture.metres_per_pixel = original.metres_per_pixel * factor;
    picture.cells.assign(picture.width * picture.height, ' ');
    std::vector<std::int8_t> columns;  // of the rows that make one row of pixels
    for (std::size_t row = 0; row < original.height && !cells.empty();) {
        const std::size_t pixel_row = place(row);
        columns.assign(std::min(original.width, cells.size()), INT8_MIN);
        for (; row < original.height && !cells.empty() && place(row) == pixel_row; ++row) {
            const std::size_t count = std::min(original.width, cells.size());
            keep_greatest(columns, cells.first(count));
            cells = cells.subspan(count);
        }
        for (std::size_t column = 0; column < columns.size(); ++column) {
            char& pixel = picture.cells[pixel_row * picture.width + place(column)];
            pixel = std::max(pixel, shade(columns[column]));  // a blank is less than every digit
        }
    }
    return picture;
}

double longest_side(const GridPicture& picture) {
    return static_cast<double>(std::max(picture.width, picture.height));
}

}  // namespace

GridPicture picture_of(const wire::OccupancyGrid& grid, std::size_t side) {
    if (grid.width == 0 || grid.height == 0) return {};
    GridPicture whole{grid.width, grid.height};
    if (extent_of(grid)) whole.metres_per_pixel = static_cast<double>(grid.resolution);
    const double factor = std::ceil(longest_side(whole) / static_cast<double>(side));
    return shrunk(whole, grid.cells, factor, [](std::int8_t cell) {
        constexpr int fully_occupied = 99;
        if (cell < 0) return ' ';  // unknown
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
        one = shrunk(one, bytes_of(one.cells), scale / one.metres_per_pixel, [](std::int8_t cell) {
            return static_cast<char>(cell);
        });
    }
}

}  // namespace durability::ctl
