// Dates and times of day as text, in the formats of strftime(3).
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>

namespace durability {

enum class Zone : std::uint8_t {
    utc,
    local
};

// `seconds` count from 1970. A time beyond the calendar gives fields of zero.
[[nodiscard]] std::tm calendar_time(std::time_t seconds, Zone zone);
[[nodiscard]] std::string format_time(const std::tm& time, const char* format);

// `time` with the fields that the format names. Nothing unless the whole text has the format, and
// the date exists.
[[nodiscard]] std::optional<std::tm> parse_time(std::string_view text,
                                                const char* format,
                                                std::tm time = {});

}  // namespace durability
