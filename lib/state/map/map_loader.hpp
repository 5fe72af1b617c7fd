// How each generation of Nav2's map_server turns a pixel into a cell. Pure.
#pragma once

#include "state/map/map_image.hpp"
#include "state/map/map_yaml.hpp"
#include "state/recording.hpp"

#include <cstdint>

namespace durability::state {

inline constexpr std::uint8_t free_cell = 0;
inline constexpr std::uint8_t occupied_cell = 100;
inline constexpr std::uint8_t unknown_cell = 0xff;  // -1

[[nodiscard]] constexpr MapLoader other_loader(MapLoader loader) {
    return loader == MapLoader::humble ? MapLoader::current : MapLoader::humble;
}

[[nodiscard]] std::uint8_t cell_of(const Pixel& pixel, const MapSettings& map, MapLoader loader);

}  // namespace durability::state
