#include "state/map/map_yaml.hpp"

#include "types/definition_text.hpp"

#include "base/quoting.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cmath>
#include <limits>

namespace durability::state {
namespace {

// In the order of MapMode.
constexpr std::array<std::string_view, 3> map_mode_names{"trinary", "scale", "raw"};

// Reads the keys of a map, and remembers the first that is wrong.
class MapKeys {
  public:
    explicit MapKeys(const YAML::Node& document) : document_(document) {}

    // A null node if the key is missing.
    [[nodiscard]] YAML::Node find(std::string_view key) const {
        for (const auto& entry : document_) {
            if (lower_case(entry.first.Scalar()) == key) return entry.second;
        }
        return {};
    }
    void require(bool is_right, std::string_view key, std::string_view expected) {
        if (is_right || !problem_.empty()) return;
        const YAML::Node node = find(key);
        problem_ =
            node.IsNull()
                ? fmt::format("the map lacks '{}', {}", key, expected)
                : fmt::format("line {}: '{}' must be {}", node.Mark().line + 1, key, expected);
    }
    double number(const YAML::Node& node, std::string_view key, std::string_view expected) {
        double value = 0;
        require(YAML::convert<double>::decode(node, value) && std::isfinite(value), key, expected);
        return value;
    }
    [[nodiscard]] const std::string& problem() const { return problem_; }

  private:
    const YAML::Node& document_;
    std::string problem_;
};

MapSettings read_map_settings(MapKeys& keys) {
    MapSettings map;
    map.image = keys.find("image").Scalar();
    keys.require(!map.image.empty() && map.image.find('\0') == std::string::npos,
                 "image",
                 "the name of a PGM or PNG file");

    constexpr std::string_view a_length = "the metres per cell, such as 0.05";
    map.resolution = keys.number(keys.find("resolution"), "resolution", a_length);
    keys.require(map.resolution >= std::numeric_limits<float>::min() &&
                     map.resolution <= std::numeric_limits<float>::max(),
                 "resolution",
                 a_length);

    constexpr std::string_view a_pose = "a list of x, y and yaw";
    const YAML::Node origin = keys.find("origin");
    const bool is_pose = origin.IsSequence() && origin.size() == map.origin.size();
    keys.require(is_pose, "origin", a_pose);
    for (std::size_t i = 0; is_pose && i < map.origin.size(); ++i)
        map.origin.at(i) = keys.number(origin[i], "origin", a_pose);

    map.occupied_threshold =
        keys.number(keys.find("occupied_thresh"), "occupied_thresh", "a number such as 0.65");
    map.free_threshold =
        keys.number(keys.find("free_thresh"), "free_thresh", "a number such as 0.196");

    int negate = 0;
    if (YAML::convert<int>::decode(keys.find("negate"), negate)) {
        map.negate = negate != 0;
    } else {
        keys.require(
            YAML::convert<bool>::decode(keys.find("negate"), map.negate), "negate", "0 or 1");
    }

    if (const YAML::Node mode = keys.find("mode"); !mode.IsNull()) {
        const auto named = parse_map_mode(mode.Scalar());
        keys.require(named.has_value(), "mode", "trinary, scale or raw");
        map.mode = named.value_or(map.mode);
    }
    return map;
}

}  // namespace

std::optional<MapMode> parse_map_mode(std::string_view name) {
    const auto* const found = std::ranges::find(map_mode_names, lower_case(name));
    if (found == map_mode_names.end()) return std::nullopt;
    return static_cast<MapMode>(found - map_mode_names.begin());
}

Result<std::optional<MapSettings>> parse_map_yaml(std::string_view text) {
    if (text.size() > largest_map_yaml) return std::optional<MapSettings>();
    const std::string normalized = types::normalized_definition(text);
    try {
        const YAML::Node document = YAML::Load(normalized);
        MapKeys keys(document);
        if (!document.IsMap() ||
            (!keys.find("image").IsScalar() && keys.find("free_thresh").IsNull()) ||
            (keys.find("resolution").IsNull() && keys.find("origin").IsNull()))
            return std::optional<MapSettings>();
        const MapSettings map = read_map_settings(keys);
        if (!keys.problem().empty()) return fail(Errc::corrupt, keys.problem());
        return std::optional(map);
    } catch (const YAML::Exception& error) {
        if (normalized.find("occupied_thresh") == std::string::npos)
            return std::optional<MapSettings>();
        return fail(Errc::corrupt,
                    fmt::format("line {}: {}", error.mark.line + 1, printable(error.msg)));
    }
}

std::string map_yaml_text(const MapSettings& settings) {
    return fmt::format(
        "image: {}\n"
        "mode: {}\n"
        "resolution: {}\n"
        "origin: [{}, {}, {}]\n"
        "negate: {}\n"
        "occupied_thresh: {}\n"
        "free_thresh: {}\n",
        yaml_quoted(settings.image),
        map_mode_names.at(static_cast<std::size_t>(settings.mode)),
        static_cast<float>(settings.resolution),
        settings.origin[0],
        settings.origin[1],
        settings.origin[2],
        settings.negate ? 1 : 0,
        settings.occupied_threshold,
        settings.free_threshold);
}

}  // namespace durability::state
