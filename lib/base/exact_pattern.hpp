// Topic patterns that match a single name. Patterns have no escape character, so a special
// character is written as a set of one: "a[*]" matches only "a*".
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace durability {

// The pattern that matches only `name`. Sets also enclose what a rule does not take literally:
// spaces, control characters, and a leading slash, which would mean a ROS 2 name.
[[nodiscard]] std::string exact_pattern(std::string_view name);

// The inverse of exact_pattern(); nothing for any other pattern.
[[nodiscard]] std::optional<std::string> exact_name(std::string_view pattern);

}  // namespace durability
