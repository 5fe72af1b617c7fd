// The child frames that a message of /tf_static places.
#pragma once

#include "base/bytes.hpp"

#include <set>
#include <string>

namespace durability::ctl {

// Of a serialized tf2_msgs/msg/TFMessage; empty if the payload is none.
[[nodiscard]] std::set<std::string> child_frames(ByteView payload);

}  // namespace durability::ctl
