#include "durabilityctl/formats/moment.hpp"

#include "durabilityctl/formats/since.hpp"

#include "config/quantity.hpp"

#include <algorithm>
#include <limits>
#include <string>

namespace durability::ctl {

std::optional<std::int64_t> parse_moment(std::string_view text, std::int64_t start_ns) {
    if (const auto duration = config::read_duration(text.substr(text.starts_with('+') ? 1 : 0))) {
        return start_ns +
               std::min(duration->count(), std::numeric_limits<std::int64_t>::max() - start_ns);
    }
    const std::size_t point = text.find('.');
    if (point == std::string_view::npos) return parse_since(text, start_ns);
    const std::size_t end = std::min(text.find_first_not_of("0123456789", point + 1), text.size());
    const bool has_seconds = text.starts_with('@') || std::ranges::count(text, ':') == 2;
    const std::string_view zone = text.substr(end);
    if (!has_seconds || end == point + 1 || (!zone.empty() && zone != "Z")) return std::nullopt;
    const auto whole = parse_since(std::string(text.substr(0, point)).append(zone), start_ns);
    if (!whole) return std::nullopt;
    std::string nanoseconds(text.substr(point + 1, end - point - 1));
    nanoseconds.resize(9, '0');
    return *whole + std::stoll(nanoseconds);
}

}  // namespace durability::ctl
