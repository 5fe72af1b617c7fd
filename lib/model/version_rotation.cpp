#include "model/version_rotation.hpp"

#include <algorithm>

namespace durability {
namespace {

bool is_short_beside(Duration lifetime, Duration other) {
    return lifetime < long_lifetime && other >= brief_lifetime && lifetime < other / 2;
}

}  // namespace

std::vector<bool> rotated_out(std::span<const Duration> lifetimes, std::uint64_t places) {
    std::vector<bool> is_out(lifetimes.size(), false);
    std::uint64_t kept = lifetimes.size();
    const auto drop_if_displaced = [&](std::size_t at, std::uint64_t needed) {
        std::uint64_t displacing = 0;
        for (std::size_t newer = at + 1; newer < lifetimes.size(); ++newer) {
            if (!is_out[newer] && !is_short_beside(lifetimes[newer], lifetimes[at])) ++displacing;
        }
        if (is_out[at] || displacing < needed) return;
        is_out[at] = true;
        --kept;
    };
    Duration longest{};
    for (std::size_t at = 0; at < lifetimes.size() && kept > places; ++at) {
        if (is_short_beside(lifetimes[at], longest)) drop_if_displaced(at, 1);
        longest = std::max(longest, lifetimes[at]);
    }
    for (std::size_t at = 0; at < lifetimes.size() && kept > places; ++at)
        drop_if_displaced(at, places);
    return is_out;
}

}  // namespace durability
