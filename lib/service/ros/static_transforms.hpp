// What a message of /tf_static places. Whoever restarts a node that publishes transforms may get a
// new name for it (`static_transform_publisher_` and random letters), and so may say again what is
// kept of another one: a listener believes what comes last.
#pragma once

#include "wire/tf_message.hpp"

#include <string_view>

namespace durability::service {

using wire::max_transforms;
using wire::placed_frames;
using wire::without_frames;

// Whether the DDS topic is the ROS topic tf_static, in any namespace.
[[nodiscard]] inline bool is_static_transforms(std::string_view topic) {
    return topic.starts_with("rt/") && topic.ends_with("/tf_static");
}

}  // namespace durability::service
