// The YAML file of a Nav2 map. Pure.
#pragma once

#include "durability/error.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace durability::state {

inline constexpr std::size_t largest_map_yaml = 1U << 20U;

// How a pixel becomes a cell.
enum class MapMode : std::uint8_t {
    trinary,  // free, occupied or unknown
    scale,    // between the thresholds, 0 to 100
    raw       // the pixel's value itself
};

// In upper or lower case. Nothing for any other word.
[[nodiscard]] std::optional<MapMode> parse_map_mode(std::string_view name);

struct MapSettings {
    std::string image{};  // a path, absolute or from the folder of the YAML file
    MapMode mode{MapMode::trinary};
    double resolution{0};            // metres per cell
    std::array<double, 3> origin{};  // x, y and yaw of the lower left cell
    bool negate{false};
    double occupied_threshold{0};
    double free_threshold{0};
};

// Nothing if the text is not about a map. Error: corrupt (a key is missing or wrong, and is named).
[[nodiscard]] Result<std::optional<MapSettings>> parse_map_yaml(std::string_view text);
[[nodiscard]] std::string map_yaml_text(const MapSettings& settings);

}  // namespace durability::state
