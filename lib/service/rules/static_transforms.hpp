// What a message of /tf_static places. Whoever restarts a node that publishes transforms may get a
// new name for it (`static_transform_publisher_` and random letters), and so may say again what is
// kept of another one: a listener believes what comes last.
#pragma once

#include "model/group.hpp"
#include "wire/tf_message.hpp"

namespace durability::service {

using wire::max_transforms;
using wire::placed_frames;
using wire::without_frames;

// Whether the names are those of the ROS topic tf_static, in any namespace, and of its type.
// has_frames() of rules/topic_kind.hpp also considers the payloads.
[[nodiscard]] inline bool is_static_transforms(const GroupKey& key) {
    return key.topic.starts_with("rt/") && key.topic.ends_with("/tf_static") &&
           key.type == "tf2_msgs::msg::dds_::TFMessage_";
}

}  // namespace durability::service
