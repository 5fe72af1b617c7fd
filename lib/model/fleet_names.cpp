#include "model/fleet_names.hpp"

#include "base/byte_strings.hpp"
#include "base/glob.hpp"
#include "base/md5.hpp"

#include <algorithm>

namespace durability {
namespace {

constexpr std::string_view fleet_origin_start = "fleet ";

}  // namespace

bool matches_any_pattern(const std::vector<std::string>& patterns, const std::string& topic) {
    return std::ranges::any_of(
        patterns, [&](const std::string& pattern) { return matches_pattern(pattern, topic); });
}

std::string fleet_origin(std::string_view member) {
    return std::string(fleet_origin_start).append(member);
}

bool is_fleet_origin(std::string_view origin) {
    return origin.starts_with(fleet_origin_start);
}

std::string backup_mark(std::string_view topic, const Revision& revision) {
    constexpr std::size_t digits = 16;
    return to_hex(md5(bytes_of(to_string(revision) + ' ' + std::string(topic)))).substr(0, digits);
}

}  // namespace durability
