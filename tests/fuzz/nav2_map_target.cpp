// Bytes as the YAML file of a Nav2 map, as its image, and as an OccupancyGrid. What is exported
// loads as the same map.
#include "state/map/nav2_map.hpp"

#include <cstdlib>

using namespace durability;

namespace {

constexpr std::uint64_t most_cells = 1U << 16U;
constexpr auto loader = state::MapLoader::current;
constexpr auto mask = state::GridKind::mask;

void require(bool condition) {
    if (!condition) std::abort();
}

void require_round_trip(state::MapFiles files) {
    files.settings.image = "map.pgm";
    const auto settings = state::parse_map_yaml(state::map_yaml_text(files.settings));
    require(settings && settings->has_value());
    const auto grid =
        state::grid_of_map(settings->value_or(files.settings), files.image, loader, {});
    require(grid && grid->differing_cells == 0 &&
            state::map_of_grid(grid->message, mask, files.settings.mode).value().image ==
                files.image);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const ByteView bytes(data, size);
    std::ignore = state::parse_map_yaml({reinterpret_cast<const char*>(data), size});
    if (const auto files = state::map_of_grid(bytes, mask)) require_round_trip(*files);
    for (const auto mode : {state::MapMode::trinary, state::MapMode::scale, state::MapMode::raw}) {
        const state::MapSettings settings{"", mode, 0.05, {}, false, 0.65, 0.196};
        if (const auto grid = state::grid_of_map(settings, bytes, loader, {}, most_cells))
            require_round_trip(state::map_of_grid(grid->message, mask, mode).value());
    }
    return 0;
}
