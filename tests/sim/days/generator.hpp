// Random robot days. A seed gives the same day with every compiler and standard library.
#pragma once

#include "sim/days/plan.hpp"

#include <cstdint>

namespace durability::test::days {

[[nodiscard]] Plan generate_day(std::uint64_t seed);
// Also has launches, untidy stops and containers.
[[nodiscard]] Plan generate_day_with_launches(std::uint64_t seed);
// Also has launchers that join DDS, units that start at once, and sessions of separate programs. On
// half of these days the daemons see no process groups.
[[nodiscard]] Plan generate_day_with_launchers(std::uint64_t seed);
// Also has children that pass, map servers without a map, bag players, and containers that start
// together.
[[nodiscard]] Plan generate_mapping_day(std::uint64_t seed);

}  // namespace durability::test::days
