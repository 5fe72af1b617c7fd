// Wildcard patterns, for partitions and for topic rules. Pure.
#pragma once

#include <string>
#include <string_view>

namespace durability {

// fnmatch(3) without escapes and without special treatment of dots and slashes. A pattern that
// takes much more steps than both have characters matches nothing: foreign patterns are harmless.
[[nodiscard]] bool glob_matches(std::string_view pattern, std::string_view text);

// Whether glob_matches() would treat any character of `name` specially.
[[nodiscard]] bool is_pattern(std::string_view name);

// A name that the pattern matches. Without `has_sets`, brackets are plain characters, as in
// Cyclone DDS.
[[nodiscard]] std::string example_of(std::string_view pattern, bool has_sets);

}  // namespace durability
