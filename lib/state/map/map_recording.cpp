#include "state/map/map_recording.hpp"

#include "state/map/image_file.hpp"
#include "state/map/nav2_map.hpp"
#include "state/schema/grid_definition.hpp"

#include "base/byte_strings.hpp"
#include "base/regular_file.hpp"
#include "base/text.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <utility>

namespace durability::state {
namespace {

class MapContent final : public ContentSource {
  public:
    MapContent(const TopicDescription& description, const ContentSample& sample)
        : description_(description), next_(&sample) {}

    [[nodiscard]] const TopicDescription& description() const override { return description_; }
    Result<const ContentSample*> next() override { return std::exchange(next_, nullptr); }

  private:
    const TopicDescription& description_;
    const ContentSample* next_;
};

class MapRecording final : public Recording {
  public:
    MapRecording(Buffer message, const RecordingOptions& options)
        : message_(std::move(message)), now_(options.now), description_{options.map_topic} {
        GroupMeta& group = description_.groups.emplace_back(latched_group(
            options.map_topic, std::string(wire::occupancy_grid_type), 1, representation_xcdr1));
        group.definition = grid_definition();
        description_.writers.emplace_back().qos.emplace().history = group.qos.history;
        description_.revision.samples = 1;
        description_.payload_bytes = message_.size();
        sample_.meta.source_timestamp = to_timestamp(now_);
        sample_.payload = message_;
    }

    Result<std::vector<TopicSummary>> topics() override {
        return std::vector{TopicSummary{description_.topic, description_.payload_bytes}};
    }
    [[nodiscard]] WallTime moment() const override { return now_; }

  private:
    Result<std::unique_ptr<ContentSource>> find(const std::string& topic) override {
        if (topic != description_.topic) return nullptr;
        return std::make_unique<MapContent>(description_, sample_);
    }

    Buffer message_;
    WallTime now_;
    TopicDescription description_;
    ContentSample sample_;
};

std::string loader_warning(const LoadedMap& map, const RecordingOptions& options) {
    const auto release = [](MapLoader loader) {
        return loader == MapLoader::humble ? "up to 1.3.6 (Humble, Iron)"
                                           : "since 1.3.7 (Jazzy, Kilted)";
    };
    return fmt::format(
        "warning: Nav2's map loaders differ in {} of this image. It is read as by Nav2 {}, because "
        "{}. To read it as Nav2 {} does{}, set ROS_DISTRO={}",
        counted(map.differing_cells, "cell"),
        release(options.map_loader),
        options.map_loader_reason,
        release(other_loader(options.map_loader)),
        map.missing_obstacles == 0
            ? ""
            : fmt::format(", with {} of them occupied", map.missing_obstacles),
        options.map_loader == MapLoader::humble ? "kilted" : "humble");
}

}  // namespace

Result<std::unique_ptr<Recording>> open_map_recording(const std::string& path,
                                                      const RecordingOptions& options) {
    const auto text = read_regular(path, largest_map_yaml + 1);
    const auto parsed = text ? parse_map_yaml(*text) : tl::unexpected(text.error());
    if (!parsed) return tl::unexpected(parsed.error());
    const std::optional<MapSettings>& settings = *parsed;
    if (!settings) return nullptr;
    const std::string image_path =
        (std::filesystem::path(path).parent_path() / settings->image).string();
    const auto image = read_image_file(image_path, path, options.largest_message);
    if (!image) return tl::unexpected(image.error());
    auto map = grid_of_map(*settings, bytes_of(*image), options.map_loader, options.now);
    if (!map) return in_file(image_path, map.error());
    if (map->differing_cells > 0) options.warn(image_path, loader_warning(*map, options));
    if (has_unusual_white(bytes_of(*image))) {
        options.warn(image_path,
                     "warning: the image's maximum value is neither 255 nor 65535, so Nav2 can "
                     "read other greys from it; save it with 8 bits");
    }
    return std::make_unique<MapRecording>(std::move(map->message), options);
}

}  // namespace durability::state
