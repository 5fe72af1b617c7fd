#include "durabilityctl/sources/map_extents.hpp"

#include <algorithm>
#include <cmath>

namespace durability::ctl {
namespace {

bool is_grid_group(const GroupMeta& group) {
    return group.key.type == wire::occupancy_grid_type;
}

// False: the state is of another type, and so the topic's other states are not worth reading.
bool add_extent(state::StateSource& source, const std::string& topic, TopicVersion& version) {
    if (version.samples == 0 || version.is_damaged) return true;
    const auto content = source.content(topic, version.number);
    if (!content) return true;
    const TopicDescription& description = (*content)->description();
    if (std::ranges::none_of(description.groups, is_grid_group)) return false;
    if (version.number != 0 && version.samples == 1) {
        const ContentSample* const sample = (*content)->front().value_or(nullptr);
        const auto grid =
            sample != nullptr ? wire::decode_grid_front(sample->payload) : std::nullopt;
        if (grid) version.extent = extent_of(*grid);
        return true;
    }
    // The samples come in the order of their arrival, so the newest map counts.
    for (auto next = (*content)->next(); next && *next != nullptr; next = (*content)->next()) {
        const ContentSample& sample = **next;
        if (!is_grid_group(description.groups[description.writers[sample.writer].group])) continue;
        if (const auto grid = wire::decode_occupancy_grid(sample.payload))
            version.extent = extent_of(*grid);
    }
    return true;
}

}  // namespace

std::optional<MapExtent> extent_of(const wire::OccupancyGrid& grid) {
    if (grid.width == 0 || grid.height == 0 || !std::isfinite(grid.resolution) ||
        grid.resolution <= 0)
        return std::nullopt;
    // To the millimetre, because a resolution such as 0.05 is no exact float.
    const auto metres = [&](std::uint32_t cells) {
        constexpr double millimetres = 1'000;
        return std::round(cells * static_cast<double>(grid.resolution) * millimetres) / millimetres;
    };
    return MapExtent{metres(grid.width), metres(grid.height)};
}

void add_map_extents(state::StateSource& source, TopicHistory& history) {
    if (!add_extent(source, history.topic, history.current)) return;
    for (TopicVersion& version : history.versions) {
        if (!add_extent(source, history.topic, version)) return;
    }
}

}  // namespace durability::ctl
