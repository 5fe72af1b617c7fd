#include "durabilityctl/formats/since.hpp"

#include "base/calendar.hpp"
#include "base/strings.hpp"
#include "config/quantity.hpp"

#include <ctime>
#include <limits>

namespace durability::ctl {
namespace {

constexpr std::int64_t second = 1'000'000'000;
// Years of four digits; what is beyond does not fit into nanoseconds.
constexpr std::int64_t greatest_second = std::numeric_limits<std::int64_t>::max() / second - 1;

std::optional<std::int64_t> in_nanoseconds(std::int64_t seconds) {
    if (seconds < 0 || seconds > greatest_second) return std::nullopt;
    return seconds * second;
}

}  // namespace

std::optional<std::int64_t> parse_since(std::string_view text, std::int64_t now_ns) {
    if (text.starts_with('@')) {
        return in_nanoseconds(parse_integer<std::int64_t>(text.substr(1)).value_or(-1));
    }
    if (const auto duration = config::read_duration(text)) {
        // Longer than there has been time: everything.
        return duration->count() >= now_ns ? 0 : now_ns - duration->count();
    }
    const bool is_utc = text.ends_with('Z');
    if (is_utc) text.remove_suffix(1);
    std::tm today = calendar_time(now_ns / second, is_utc ? Zone::utc : Zone::local);
    today.tm_hour = today.tm_min = today.tm_sec = 0;
    today.tm_isdst = -1;
    for (const char* format : {"%F", "%F %R", "%F %T", "%FT%R", "%FT%T", "%R", "%T"}) {
        if (auto time = parse_time(text, format, today))
            return in_nanoseconds(is_utc ? ::timegm(&*time) : std::mktime(&*time));
    }
    return std::nullopt;
}

}  // namespace durability::ctl
