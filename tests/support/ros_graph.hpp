// What the participants of ROS 2 tell each other in the topic ros_discovery_info.
#pragma once

#include "base/bytes.hpp"
#include "model/guid.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace durability::test {

struct RosNode {
    std::string space;  // "/", "/robot1"
    std::string name;
    std::vector<Guid> readers{};
    std::vector<Guid> writers{};
};

// A tf2_msgs/TFMessage that places these frames. `value` tells messages apart: it is the
// time stamp of each transform, in seconds.
[[nodiscard]] Buffer transform_message(const std::vector<std::string>& frames,
                                       std::uint32_t value = 0);
// Likewise, with a value for each frame.
using StampedFrame = std::pair<std::string, std::uint32_t>;
[[nodiscard]] Buffer joined_transform_message(const std::vector<StampedFrame>& frames);

// GUIDs take 16 octets, or 24 as they do up to ROS 2 Humble.
[[nodiscard]] Buffer participant_info(const GuidPrefix& participant,
                                      const std::vector<RosNode>& nodes,
                                      std::size_t guid_size = 16);

}  // namespace durability::test
