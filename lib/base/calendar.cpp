#include "base/calendar.hpp"

#include <array>
#include <chrono>

namespace durability {

std::tm calendar_time(std::time_t seconds, Zone zone) {
    std::tm time{};
    const auto convert = zone == Zone::utc ? ::gmtime_r : ::localtime_r;
    return convert(&seconds, &time) == nullptr ? std::tm{} : time;
}

std::string format_time(const std::tm& time, const char* format) {
    std::array<char, 64> text{};
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    return {text.data(), std::strftime(text.data(), text.size(), format, &time)};
#pragma GCC diagnostic pop
}

std::optional<std::tm> parse_time(std::string_view text, const char* format, std::tm time) {
    const std::string terminated(text);
    if (::strptime(terminated.c_str(), format, &time) != terminated.c_str() + text.size())
        return std::nullopt;
    const auto date = std::chrono::year(1'900 + time.tm_year) / (time.tm_mon + 1) / time.tm_mday;
    return date.ok() ? std::optional(time) : std::nullopt;
}

}  // namespace durability
