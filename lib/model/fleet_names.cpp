#include "model/fleet_names.hpp"

#include "base/byte_strings.hpp"
#include "base/md5.hpp"

#include <algorithm>

#include <fnmatch.h>

namespace durability {
namespace {

constexpr std::string_view fleet_origin_start = "fleet ";

}  // namespace

bool matches_any_pattern(const std::vector<std::string>& patterns, const std::string& topic) {
    return std::ranges::any_of(patterns, [&](const std::string& pattern) {
        return ::fnmatch(pattern.c_str(), topic.c_str(), FNM_NOESCAPE) == 0;
    });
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
