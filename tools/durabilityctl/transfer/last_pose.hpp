// The robot's last pose on an exported map, as a command that gives the pose to AMCL.
#pragma once

#include "state/topic_samples.hpp"

#include "base/time.hpp"
#include "model/guid.hpp"

#include <string>

namespace durability::ctl {

// The stored message of a map.
struct ExportedMap {
    GuidPrefix publisher;  // its participant
    WallTime received{};
    std::string frame;
};

// Says so if no pose is stored, and prints nothing for a topic that is not named `map`.
void print_last_pose(const state::TopicState& topic, const ExportedMap& map);

}  // namespace durability::ctl
