// Memory for the payload of a large sample.
#pragma once

#include "base/bytes.hpp"

#include <cstddef>

namespace durability {

// With this much spare capacity, the store makes a payload into its log frame without a copy.
inline constexpr std::size_t frame_headroom = 1'024;

// An empty buffer with room for `size` bytes. A large one gets huge pages, because its page faults
// would take longer than reading a file into it.
[[nodiscard]] Buffer reserved_buffer(std::size_t size);
// The same, filled with zeros.
[[nodiscard]] Buffer zeroed_buffer(std::size_t size);

}  // namespace durability
