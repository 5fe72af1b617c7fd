// Precision and order of the arithmetic are those of the loaders: they decide on which side of a
// threshold such as 0.2 a grey falls.
#include "state/map/map_loader.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace durability::state {
namespace {

std::uint8_t cell_in_range(double value) {
    return value >= free_cell && value <= occupied_cell ? static_cast<std::uint8_t>(value)
                                                        : unknown_cell;
}

std::uint8_t humble_cell(const Pixel& pixel, const MapSettings& map) {
    const bool is_trinary = map.mode == MapMode::trinary;
    const double colours = pixel.red + pixel.green + pixel.blue;
    // GraphicsMagick gives this loader such a pixel from a palette of opaque greys.
    const std::uint32_t alpha = pixel.is_grey_alpha ? UINT16_MAX : pixel.alpha;
    // In trinary mode, alpha counts as a fourth colour.
    const double brightness =
        (is_trinary && pixel.has_alpha ? (colours + alpha) / 4 : colours / 3) / UINT16_MAX;
    if (map.mode == MapMode::raw) return cell_in_range(std::round(UINT8_MAX * brightness));
    if (!is_trinary && alpha < UINT16_MAX) return unknown_cell;
    const double occupancy = map.negate ? brightness : 1 - brightness;
    if (occupancy > map.occupied_threshold) return occupied_cell;
    if (occupancy < map.free_threshold) return free_cell;
    const double range = map.occupied_threshold - map.free_threshold;
    if (is_trinary || !std::isnormal(range)) return unknown_cell;
    return cell_in_range(std::rint((occupancy - map.free_threshold) / range * occupied_cell));
}

float single_precision(double value) {
    constexpr double largest = std::numeric_limits<float>::max();
    return static_cast<float>(std::clamp(value, -largest, largest));
}

std::uint8_t current_cell(const Pixel& pixel, const MapSettings& map) {
    // The luma of ITU-R BT.601.
    const double luma = std::round(0.299 * pixel.red + 0.587 * pixel.green + 0.114 * pixel.blue);
    const std::uint32_t grey = static_cast<std::uint32_t>(luma) / (UINT16_MAX / UINT8_MAX);
    if (map.mode == MapMode::raw) return cell_in_range(grey);
    if (pixel.alpha < UINT16_MAX) return unknown_cell;
    const float brightness = static_cast<float>(grey) / UINT8_MAX;
    const float occupancy = map.negate ? brightness : 1 - brightness;
    const float free_threshold = single_precision(map.free_threshold);
    if (occupancy <= free_threshold) return free_cell;
    if (occupancy >= single_precision(map.occupied_threshold)) return occupied_cell;
    if (map.mode == MapMode::trinary) return unknown_cell;
    const float range = single_precision(map.occupied_threshold - map.free_threshold);
    return cell_in_range(
        static_cast<double>(std::round((occupancy - free_threshold) / range * occupied_cell)));
}

}  // namespace

std::uint8_t cell_of(const Pixel& pixel, const MapSettings& map, MapLoader loader) {
    return loader == MapLoader::humble ? humble_cell(pixel, map) : current_cell(pixel, map);
}

}  // namespace durability::state
