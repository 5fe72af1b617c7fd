// Wildcard patterns, for partitions and for topic rules. Pure.
#pragma once

#include <string>
#include <string_view>

namespace durability {

// For what users write, in rules, commands and the fleet's lists: fnmatch(3) without escapes.
[[nodiscard]] bool matches_pattern(const std::string& pattern, std::string_view name);

// For patterns from the network: without character classes, and one that takes many more steps than
// both texts have characters matches nothing.
[[nodiscard]] bool glob_matches(std::string_view pattern, std::string_view text);

// Whether `name` has a wildcard.
[[nodiscard]] bool is_pattern(std::string_view name);

// A name that the pattern matches. Without `has_sets`, brackets are plain characters, as in
// Cyclone DDS.
[[nodiscard]] std::string example_of(std::string_view pattern, bool has_sets);

}  // namespace durability
