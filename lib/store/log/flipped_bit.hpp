// Tells a flipped bit from a torn write where no commit frame does. A power cut takes whole
// sectors, and the checksum locates an error of a single bit.
#pragma once

#include "store/log/file_window.hpp"

namespace durability::store {

// Whether the first unsound frame from `at` on differs from a sound one in one bit, and a sound
// frame follows it.
[[nodiscard]] bool has_flipped_bit(FileWindow& window, std::uint64_t at, std::uint32_t salt);

}  // namespace durability::store
