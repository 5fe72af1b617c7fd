// The period in which a certificate or a grant holds.
#pragma once

#include "base/time.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

namespace durability::security {

// Both ends are inclusive.
struct Validity {
    WallTime not_before{WallTime::min()};
    WallTime not_after{WallTime::max()};
    friend bool operator==(const Validity&, const Validity&) = default;

    [[nodiscard]] Validity within(const Validity& other) const {
        return {std::max(not_before, other.not_before), std::min(not_after, other.not_after)};
    }
};

// Saturates: WallTime ends in 2262, and documents name the year 9999.
[[nodiscard]] WallTime wall_time_of(std::int64_t unix_seconds);

// "2031-05-01 12:00:00 UTC"
[[nodiscard]] std::string utc_text(WallTime time);

}  // namespace durability::security
