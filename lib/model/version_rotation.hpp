// Which versions give way to newer ones. Short-lived states, such as those of a node that respawns
// in a loop, displace each other, and not a state that stood for long. Pure.
#pragma once

#include "base/time.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace durability {

// Lifetimes below the first count as equal, and so do those above the second.
inline constexpr Duration brief_lifetime = std::chrono::seconds{5};
inline constexpr Duration long_lifetime = std::chrono::minutes{5};

// Takes for how long each version has stood, oldest first, and says which are surplus.
// More than `places` stay only where each further one has stood less than half as long.
[[nodiscard]] std::vector<bool> rotated_out(std::span<const Duration> lifetimes,
                                            std::uint64_t places);

}  // namespace durability
