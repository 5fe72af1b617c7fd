#include "state/map/nav2_map.hpp"

#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace durability::state {
namespace {

constexpr const char* map_frame = "map";

class GridBuilder final : public PixelSink {
  public:
    GridBuilder(const MapSettings& map, MapLoader loader, WallTime now)
        : map_(map), loader_(loader), now_(now) {}

    void begin(std::uint32_t width, std::uint32_t height) override {
        const double half_yaw = map_.origin[2] / 2;
        const wire::OccupancyGrid grid{map_frame,
                                       static_cast<float>(map_.resolution),
                                       width,
                                       height,
                                       {map_.origin[0], map_.origin[1], 0},
                                       {0, 0, std::sin(half_yaw), std::cos(half_yaw)}};
        width_ = width;
        loaded_.message = wire::encode_grid_front(grid, width * height, now_);
        loaded_.message.resize(loaded_.message.size() + std::size_t{width} * height, unknown_cell);
    }
    void set(std::uint32_t column, std::uint32_t row, const Pixel& pixel) override {
        if (pixel != last_pixel_) {
            last_pixel_ = pixel;
            last_cells_ = cells_of(pixel);
        }
        cells_in(row)[column] = last_cells_.own;
        count(last_cells_);
    }
    void set_row(std::uint32_t row, ByteView pixels, std::span<const Pixel> palette) override {
        for (std::size_t i = palette_.size(); i < palette.size(); ++i)
            palette_.push_back(cells_of(palette[i]));
        std::ranges::transform(pixels, cells_in(row).begin(), [this](std::uint8_t pixel) {
            const Cells cells = palette_[pixel];
            count(cells);
            return cells.own;
        });
    }
    [[nodiscard]] LoadedMap take() { return std::move(loaded_); }

  private:
    // What the chosen loader makes of a pixel, and what the other one does.
    struct Cells {
        std::uint8_t own{0};
        std::uint8_t other{0};
    };

    [[nodiscard]] Cells cells_of(const Pixel& pixel) const {
        return {cell_of(pixel, map_, loader_), cell_of(pixel, map_, other_loader(loader_))};
    }
    // The top row of the image is the last of the message.
    [[nodiscard]] std::span<std::uint8_t> cells_in(std::uint32_t row) {
        return std::span(loaded_.message).last((std::size_t{row} + 1) * width_).first(width_);
    }
    void count(Cells cells) {
        if (cells.own == cells.other) return;
        ++loaded_.differing_cells;
        if (cells.other == occupied_cell) ++loaded_.missing_obstacles;
    }

    const MapSettings& map_;
    MapLoader loader_;
    WallTime now_;
    std::size_t width_{0};
    LoadedMap loaded_;
    // Most pixels equal their neighbour, so the last conversion is cached.
    std::optional<Pixel> last_pixel_;
    Cells last_cells_;
    std::vector<Cells> palette_;
};

// The greys of Nav2's map_saver.
std::uint8_t grey_of(std::uint8_t cell, MapMode mode) {
    const bool is_known = cell <= occupied_cell;
    if (mode == MapMode::raw) return is_known ? cell : unknown_cell;
    if (mode == MapMode::scale)
        return static_cast<std::uint8_t>(
            is_known ? (occupied_cell - cell) * UINT8_MAX / occupied_cell : 127);
    if (cell <= highest_free_cell) return 254;
    return is_known && cell >= lowest_occupied_cell ? 0 : 205;
}

Result<Buffer> image_of(const wire::OccupancyGrid& grid, MapMode mode) {
    // Only transparency marks an unknown cell in scale mode, and PGM has none.
    const bool has_alpha = mode == MapMode::scale;
    const std::string header =
        has_alpha ? "" : fmt::format("P5\n{} {}\n255\n", grid.width, grid.height);
    Buffer image(header.begin(), header.end());
    const std::size_t pixel_size = has_alpha ? 4 : 1;
    image.resize(header.size() + grid.cells.size() * pixel_size);
    std::array<std::array<std::uint8_t, 4>, UINT8_MAX + 1> pixels{};  // by cell
    for (std::size_t cell = 0; cell < pixels.size(); ++cell) {
        pixels.at(cell).fill(grey_of(static_cast<std::uint8_t>(cell), mode));
        pixels.at(cell).back() = cell <= occupied_cell ? UINT8_MAX : 0;
    }
    auto out = image.begin() + std::ssize(header);
    for (std::size_t end = grid.cells.size(); end > 0; end -= grid.width) {
        for (const std::uint8_t cell : grid.cells.subspan(end - grid.width, grid.width)) {
            const auto& pixel = pixels.at(cell);
            out =
                has_alpha ? std::ranges::copy(pixel, out).out : std::copy_n(pixel.begin(), 1, out);
        }
    }
    if (has_alpha) return encode_png({grid.width, grid.height}, image);
    return image;
}

}  // namespace

Result<LoadedMap> grid_of_map(const MapSettings& settings,
                              ByteView image,
                              MapLoader loader,
                              WallTime now,
                              std::uint64_t most_cells) {
    GridBuilder builder(settings, loader, now);
    if (auto read = read_image(image, most_cells, builder); !read)
        return tl::unexpected(read.error());
    return builder.take();
}

std::uint64_t grid_message_size(ImageSize size) {
    return wire::encode_grid_front({map_frame}, 0, {}).size() +
           std::uint64_t{size.width} * size.height;
}

Result<MapFiles> map_of_grid(ByteView message, GridKind kind, std::optional<MapMode> mode) {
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
    const auto shaded = static_cast<std::uint64_t>(std::ranges::count_if(
        grid->cells, [](std::uint8_t cell) { return cell > free_cell && cell < occupied_cell; }));
    const bool is_mask = kind == GridKind::mask;
    // With a free_thresh of 0.25, the trinary grey of unknown cells would load as free.
    MapSettings settings{
        .mode = mode.value_or(is_mask && shaded > 0 ? MapMode::raw : MapMode::trinary),
        .resolution = grid->resolution,
        .origin = origin,
        .occupied_threshold = 0.65,
        .free_threshold = 0.196};
    if (settings.mode == MapMode::scale) {
        settings.occupied_threshold = is_mask ? 1 : lowest_occupied_cell / 100.0;
        settings.free_threshold = is_mask ? 0 : highest_free_cell / 100.0;
    }
    auto image = image_of(*grid, settings.mode);
    if (!image) return tl::unexpected(image.error());
    return MapFiles{settings, grid->width, grid->height, shaded, *std::move(image)};
}

}  // namespace durability::state
