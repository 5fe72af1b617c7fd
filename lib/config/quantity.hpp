// Durations and sizes as people write them: "10 s", "1h30min", "500MB", "1.5 GiB".
#pragma once

#include "base/time.hpp"

#include <tl/expected.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace durability::config {

// The error is advice for the user; it is empty when the text does not resemble a quantity.
// Fractions are rounded down to whole nanoseconds or bytes.
[[nodiscard]] tl::expected<Duration, std::string> read_duration(std::string_view text);
[[nodiscard]] tl::expected<std::uint64_t, std::string> read_size(std::string_view text);

// Whether `text` is "unlimited" or "infinite", in any letter case.
[[nodiscard]] bool means_no_limit(std::string_view text);

}  // namespace durability::config
