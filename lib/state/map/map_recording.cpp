#include "state/map/map_recording.hpp"

#include "state/map/nav2_map.hpp"
#include "state/schema/ros_schema.hpp"

#include "base/byte_strings.hpp"
#include "base/regular_file.hpp"
#include "wire/occupancy_grid.hpp"

#include <filesystem>
#include <map>
#include <utility>

namespace durability::state {
namespace {

// Two bytes for each cell, and a header.
constexpr std::size_t largest_image_file = 2 * most_map_cells + 65'536;

// The layout of the message, so that it can be decoded where ROS 2 is not installed.
MessageDefinition grid_definition() {
    const std::map<std::string, std::string> fields{
        {"nav_msgs/msg/OccupancyGrid",
         "std_msgs/Header header\nnav_msgs/MapMetaData info\nint8[] data"},
        {"std_msgs/msg/Header", "builtin_interfaces/Time stamp\nstring frame_id"},
        {"builtin_interfaces/msg/Time", "int32 sec\nuint32 nanosec"},
        {"nav_msgs/msg/MapMetaData",
         "builtin_interfaces/Time map_load_time\nfloat32 resolution\nuint32 width\nuint32 height\n"
         "geometry_msgs/Pose origin"},
        {"geometry_msgs/msg/Pose",
         "geometry_msgs/Point position\ngeometry_msgs/Quaternion orientation"},
        {"geometry_msgs/msg/Point", "float64 x\nfloat64 y\nfloat64 z"},
        {"geometry_msgs/msg/Quaternion", "float64 x\nfloat64 y\nfloat64 z\nfloat64 w"}};
    const auto find = [&](const std::string& type) { return Result<std::string>(fields.at(type)); };
    return {std::string(ros_message_encoding),
            ros_schema("nav_msgs/msg/OccupancyGrid", find).value()};
}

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
    const auto image = read_regular(image_path, largest_image_file + 1);
    if (!image) return tl::unexpected(image.error());
    if (image->size() > largest_image_file)
        return in_file(image_path, {Errc::resource_limit, 0, "the image is too large for a map"});
    auto message = grid_of_map(*settings, bytes_of(*image), options.now);
    if (!message) return in_file(image_path, message.error());
    return std::make_unique<MapRecording>(*std::move(message), options);
}

}  // namespace durability::state
