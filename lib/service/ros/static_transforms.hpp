// What a message of /tf_static places. Whoever restarts a node that publishes transforms may get a
// new name for it (`static_transform_publisher_` and random letters), and so may say again what is
// kept of another one: a listener believes what comes last.
#pragma once

#include "base/bytes.hpp"

#include <set>
#include <string>
#include <string_view>

namespace durability::service {

inline constexpr std::size_t max_transforms = 10'000;  // of one message, and of one publisher

// Whether the DDS topic is the ROS topic tf_static, in any namespace.
[[nodiscard]] inline bool is_static_transforms(std::string_view topic) {
    return topic.starts_with("rt/") && topic.ends_with("/tf_static");
}

// The child frames in a serialized tf2_msgs/TFMessage; empty when it is none, or has too many.
[[nodiscard]] std::set<std::string> placed_frames(ByteView payload);
// The same message without the transforms of these child frames.
[[nodiscard]] Buffer without_frames(ByteView payload, const std::set<std::string>& frames);

}  // namespace durability::service
