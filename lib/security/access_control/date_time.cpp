#include "security/access_control/date_time.hpp"

#include "security/crypto/validity.hpp"

#include "base/calendar.hpp"

#include <algorithm>

namespace durability::security {
namespace {

std::optional<std::int64_t> zone_offset(std::string_view zone) {
    if (zone.empty() || zone == "Z") return 0;
    if (zone.size() != 6 || (zone.front() != '+' && zone.front() != '-')) return std::nullopt;
    const auto offset = parse_time(zone.substr(1), "%R", calendar_time(0, Zone::utc));
    if (!offset || offset->tm_hour > 14) return std::nullopt;
    return (zone.front() == '-' ? -60 : 60) * (60 * offset->tm_hour + offset->tm_min);
}

std::tm end_of_day() {
    std::tm time{};
    time.tm_hour = 24;
    return time;
}

}  // namespace

std::optional<WallTime> parse_date_time(std::string_view text) {
    constexpr std::size_t length = std::string_view("2031-05-01T12:00:00").size();
    if (text.size() < length) return std::nullopt;
    std::string_view zone = text.substr(length);
    if (zone.starts_with('.'))
        zone.remove_prefix(std::min(zone.find_first_not_of("0123456789", 1), zone.size()));
    const auto offset = zone_offset(zone);
    auto time = parse_time(text.substr(0, length), "%FT%T");
    if (!time) time = parse_time(text.substr(0, length), "%FT24:00:00", end_of_day());
    if (!time || !offset || time->tm_sec > 60) return std::nullopt;
    return wall_time_of(::timegm(&*time) - *offset);
}

}  // namespace durability::security
