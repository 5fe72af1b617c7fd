#include "security/access_control/date_time.hpp"

#include "security/crypto/validity.hpp"

#include <algorithm>

namespace durability::security {
namespace {

// In `shape`, 0 stands for any digit.
bool has_digit_shape(std::string_view text, std::string_view shape) {
    return std::ranges::equal(text, shape, [](char c, char wanted) {
        return wanted == '0' ? c >= '0' && c <= '9' : c == wanted;
    });
}

int decimal_at(std::string_view text, std::size_t at, std::size_t digits = 2) {
    int value = 0;
    for (const char digit : text.substr(at, digits))
        value = 10 * value + (digit - '0');
    return value;
}

std::optional<std::chrono::minutes> zone_offset(std::string_view zone) {
    if (zone.empty() || zone == "Z") return std::chrono::minutes(0);
    if (!has_digit_shape(zone, "+00:00") && !has_digit_shape(zone, "-00:00")) return std::nullopt;
    if (decimal_at(zone, 1) > 14 || decimal_at(zone, 4) > 59) return std::nullopt;
    const std::chrono::minutes offset(60 * decimal_at(zone, 1) + decimal_at(zone, 4));
    return zone.front() == '-' ? -offset : offset;
}

}  // namespace

std::optional<WallTime> parse_date_time(std::string_view text) {
    namespace chrono = std::chrono;
    constexpr std::string_view shape = "0000-00-00T00:00:00";
    if (!has_digit_shape(text.substr(0, shape.size()), shape)) return std::nullopt;
    std::string_view zone = text.substr(shape.size());
    if (zone.starts_with('.'))
        zone.remove_prefix(std::min(zone.find_first_not_of("0123456789", 1), zone.size()));
    const auto offset = zone_offset(zone);
    const chrono::year_month_day date =
        chrono::year(decimal_at(text, 0, 4)) / decimal_at(text, 5) / decimal_at(text, 8);
    const chrono::minutes minute(decimal_at(text, 14));
    const chrono::seconds second(decimal_at(text, 17));
    const chrono::seconds time = chrono::hours(decimal_at(text, 11)) + minute + second;
    if (!offset || !date.ok() || minute.count() > 59 || second.count() > 60 ||
        time > chrono::hours(24))
        return std::nullopt;
    return wall_time_of((chrono::sys_days(date).time_since_epoch() + time - *offset).count());
}

}  // namespace durability::security
