// The rule of CHANGELOG.md that, behind the packaged ones, gives every latched topic crash cover.
#pragma once

#include <string_view>

namespace durability::test {

inline constexpr std::string_view rule_that_covers_all =
    R"({topic: "/*", storage: memory, after: crash, readers: local})";

}  // namespace durability::test
