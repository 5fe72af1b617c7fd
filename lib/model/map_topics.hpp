// The ROS 2 topics that count as maps for versions and succession: see "Maps" in
// durabilityd-ros2(7). Each message replaces the whole state, and none is a command.
#pragma once

#include "model/group.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace durability {

// Takes DDS names, such as "rt/map". With an empty `type`, only the topic's name decides.
[[nodiscard]] inline bool is_map(std::string_view topic, std::string_view type) {
    constexpr std::array<std::string_view, 4> endings{
        "/map", "map_metadata", "/robot_description", "robot_description_semantic"};
    constexpr std::array<std::string_view, 2> types{"nav_msgs::msg::dds_::OccupancyGrid_",
                                                    "octomap_msgs::msg::dds_::Octomap_"};
    const auto ends_topic = [&](std::string_view ending) { return topic.ends_with(ending); };
    return topic.starts_with("rt/") &&
           (std::ranges::any_of(endings, ends_topic) || std::ranges::count(types, type) > 0);
}

[[nodiscard]] inline bool is_map(const GroupKey& key) {
    return !key.keyed && is_map(key.topic, key.type);
}

// The name of a map's topic, followed by this, names the topic of its size and origin.
inline constexpr std::string_view metadata_suffix = "_metadata";

}  // namespace durability
