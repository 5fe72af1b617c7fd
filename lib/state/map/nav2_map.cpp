#include "state/map/nav2_map.hpp"

#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace durability::state {
namespace {

constexpr std::uint8_t free_cell = 0;
constexpr std::uint8_t occupied_cell = 100;
constexpr std::uint8_t unknown_cell = 0xff;  // -1

std::uint8_t cell_of(const Pixel& pixel, const MapSettings& map) {
    if (map.mode == MapMode::raw) {
        const double value = std::round(255 * pixel.brightness);
        return value <= occupied_cell ? static_cast<std::uint8_t>(value) : unknown_cell;
    }
    const bool is_trinary = map.mode == MapMode::trinary;
    if (!is_trinary && pixel.alpha < 1) return unknown_cell;
    // In trinary mode, alpha counts as a fourth colour.
    const double brightness =
        is_trinary && pixel.has_alpha ? (3 * pixel.brightness + pixel.alpha) / 4 : pixel.brightness;
    const double occupancy = map.negate ? brightness : 1 - brightness;
    if (occupancy > map.occupied_threshold) return occupied_cell;
    if (occupancy < map.free_threshold) return free_cell;
    const double range = map.occupied_threshold - map.free_threshold;
    if (is_trinary || !std::isnormal(range)) return unknown_cell;
    return static_cast<std::uint8_t>(
        std::rint((occupancy - map.free_threshold) / range * occupied_cell));
}

class GridBuilder final : public PixelSink {
  public:
    GridBuilder(const MapSettings& map, WallTime now) : map_(map), now_(now) {}

    void begin(std::uint32_t width, std::uint32_t height) override {
        const double half_yaw = map_.origin[2] / 2;
        const wire::OccupancyGrid grid{"map",
                                       static_cast<float>(map_.resolution),
                                       width,
                                       height,
                                       {map_.origin[0], map_.origin[1], 0},
                                       {0, 0, std::sin(half_yaw), std::cos(half_yaw)}};
        width_ = width;
        message_ = wire::encode_grid_front(grid, width * height, now_);
        message_.resize(message_.size() + std::size_t{width} * height, unknown_cell);
    }
    // The top row of the image is the last of the message.
    void set(std::uint32_t column, std::uint32_t row, const Pixel& pixel) override {
        message_[message_.size() - (std::size_t{row} + 1) * width_ + column] = cell_of(pixel, map_);
    }
    [[nodiscard]] Buffer take() { return std::move(message_); }

  private:
    const MapSettings& map_;
    WallTime now_;
    std::size_t width_{0};
    Buffer message_;
};

// The greys of Nav2's map_saver.
std::uint8_t grey_of(std::uint8_t cell, MapMode mode) {
    if (mode == MapMode::raw) return cell <= occupied_cell ? cell : unknown_cell;
    if (cell == occupied_cell) return 0;
    return cell == free_cell ? 254 : 205;
}

}  // namespace

Result<Buffer> grid_of_map(const MapSettings& settings,
                           ByteView image,
                           WallTime now,
                           std::uint64_t most_cells) {
    GridBuilder builder(settings, now);
    if (auto read = read_image(image, most_cells, builder); !read)
        return tl::unexpected(read.error());
    return builder.take();
}

Result<MapFiles> map_of_grid(ByteView message) {
    const auto grid = wire::decode_occupancy_grid(message);
    if (!grid) return fail(Errc::corrupt, "the message is no OccupancyGrid");
    if (grid->cells.empty() || grid->cells.size() != std::uint64_t{grid->width} * grid->height) {
        return fail(
            Errc::corrupt,
            fmt::format(
                "the grid of {} x {} has {} cells", grid->width, grid->height, grid->cells.size()));
    }
    const auto [x, y, z, w] = grid->orientation;
    const double yaw = std::atan2(2 * (w * z + x * y), w * w + x * x - y * y - z * z);
    const std::array origin{grid->position[0], grid->position[1], yaw};
    if (!std::isnormal(grid->resolution) || grid->resolution < 0 ||
        !std::ranges::all_of(origin, [](double value) { return std::isfinite(value); }))
        return fail(Errc::corrupt, "the grid has no valid resolution or origin");
    const bool has_shades = std::ranges::any_of(
        grid->cells, [](std::uint8_t cell) { return cell > free_cell && cell < occupied_cell; });
    // With map_saver's free_thresh of 0.25, the grey of unknown cells would load as free.
    MapFiles files{{.mode = has_shades ? MapMode::raw : MapMode::trinary,
                    .resolution = grid->resolution,
                    .origin = origin,
                    .occupied_threshold = 0.65,
                    .free_threshold = 0.196},
                   grid->width,
                   grid->height,
                   {}};
    const std::string header = fmt::format("P5\n{} {}\n255\n", grid->width, grid->height);
    files.image.reserve(header.size() + grid->cells.size());
    files.image.assign(header.begin(), header.end());
    for (std::size_t end = grid->cells.size(); end > 0; end -= grid->width) {
        for (const std::uint8_t cell : grid->cells.subspan(end - grid->width, grid->width))
            files.image.push_back(grey_of(cell, files.settings.mode));
    }
    return files;
}

}  // namespace durability::state
