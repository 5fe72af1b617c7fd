// The operand of --at: a moment of a recording. Pure but for the time zone of the process.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace durability::ctl {

// Nanoseconds since 1970 UTC, for a recording that starts at `start_ns`: a duration after the start
// ("90s", "+1min30s"), or a time as parse_since() reads it. A time without a date is on the day of
// the start, and seconds may have a fraction. Nothing for anything else.
[[nodiscard]] std::optional<std::int64_t> parse_moment(std::string_view text,
                                                       std::int64_t start_ns);

}  // namespace durability::ctl
