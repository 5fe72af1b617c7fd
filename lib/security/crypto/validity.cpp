#include "security/crypto/validity.hpp"

#include "base/calendar.hpp"

#include <array>
#include <ctime>

namespace durability::security {

WallTime wall_time_of(std::int64_t unix_seconds) {
    constexpr std::int64_t last =
        std::chrono::duration_cast<std::chrono::seconds>(Duration::max()).count();
    if (unix_seconds > last) return WallTime::max();
    if (unix_seconds < -last) return WallTime::min();
    return WallTime(std::chrono::seconds(unix_seconds));
}

std::string utc_text(WallTime time) {
    const std::time_t seconds =
        std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
    return format_time(calendar_time(seconds, Zone::utc), "%F %T UTC");
}

}  // namespace durability::security
