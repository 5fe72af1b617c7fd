// Recognizes topics whose replayed message can move a robot. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace durability::ctl {

// By the naming conventions of ROS 2. `topic` and its `types` are DDS names.
[[nodiscard]] bool is_command_topic(std::string_view topic, std::span<const std::string> types);

}  // namespace durability::ctl
