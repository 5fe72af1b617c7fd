// The dates of a grant.
#pragma once

#include "base/time.hpp"

#include <optional>
#include <string_view>

namespace durability::security {

// An xs:dateTime: 2031-05-01T12:00:00, perhaps with a fraction, which is dropped, and with Z or an
// offset such as +02:00. Without a zone it is UTC (DDS Security 1.1, 9.4.1.3.2.2).
[[nodiscard]] std::optional<WallTime> parse_date_time(std::string_view text);

}  // namespace durability::security
