// Recognizes topics whose replayed message can move a robot. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace durability::config {

// By the naming conventions of ROS 2. `topic` and its `types` are DDS names.
[[nodiscard]] bool is_command_topic(std::string_view topic, std::span<const std::string> types);
// The same, or a flag: a Bool or an Empty, such as "stop released". See TopicKind::command.
[[nodiscard]] bool is_command_or_flag(std::string_view topic, std::string_view type);

}  // namespace durability::config
