// Which map loader the Nav2 of whoever runs the program has.
#pragma once

#include "state/recording.hpp"

#include <string>

namespace durability::ctl {

struct LoaderChoice {
    state::MapLoader loader{state::MapLoader::current};
    std::string reason;  // "ROS_DISTRO is jazzy"
};

// By ROS_DISTRO. Without it, and for Jazzy, which has had both loaders, by the installed
// nav2_map_server; if there is none, the current loader.
[[nodiscard]] LoaderChoice callers_map_loader();

}  // namespace durability::ctl
