#include "durabilityctl/sources/nav2_release.hpp"

#include "durabilityctl/sources/ros_environment.hpp"

#include "base/regular_file.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <optional>
#include <sstream>

namespace durability::ctl {
namespace {

using Nav2Version = std::array<int, 3>;

constexpr Nav2Version first_nav2_of_jazzy{1, 3, 0};
constexpr Nav2Version first_nav2_of_kilted{1, 4, 0};
constexpr Nav2Version first_with_current_loader{1, 3, 7};
constexpr std::array<std::string_view, 6> releases_before_jazzy{
    "dashing", "eloquent", "foxy", "galactic", "humble", "iron"};

std::optional<Nav2Version> map_server_version_in(const std::string& prefix) {
    constexpr std::string_view tag = "<version>";
    constexpr std::size_t largest_manifest = 65'536;
    const std::string manifest =
        read_regular(prefix + "/share/nav2_map_server/package.xml", largest_manifest).value_or("");
    const std::size_t at = manifest.find(tag);
    if (at == std::string::npos) return std::nullopt;
    std::istringstream text(manifest.substr(at + tag.size()));
    Nav2Version version{};
    char dot = 0;
    text >> version[0] >> dot >> version[1] >> dot >> version[2];
    return text ? std::optional(version) : std::nullopt;
}

}  // namespace

LoaderChoice callers_map_loader() {
    using state::MapLoader;
    const std::string release = lower_case(callers_variable("ROS_DISTRO"));
    for (const std::string& prefix : callers_packages()) {
        const auto version = map_server_version_in(prefix);
        if (!version) continue;
        const bool is_of_jazzy = *version >= first_nav2_of_jazzy && *version < first_nav2_of_kilted;
        if (release.empty() || (release == "jazzy" && is_of_jazzy)) {
            return {*version < first_with_current_loader ? MapLoader::humble : MapLoader::current,
                    fmt::format("nav2_map_server {} is installed", fmt::join(*version, "."))};
        }
    }
    return {std::ranges::count(releases_before_jazzy, release) > 0 ? MapLoader::humble
                                                                   : MapLoader::current,
            "ROS_DISTRO is " + (release.empty() ? "not set" : printable(release))};
}

}  // namespace durability::ctl
