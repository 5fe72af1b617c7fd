#include "durabilityctl/transfer/last_pose.hpp"

#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/clock.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "wire/pose_message.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <optional>
#include <string_view>

namespace durability::ctl {
namespace {

struct StoredPose {
    wire::StampedPose pose;
    std::string topic;
    WallTime received{};
};

// Each SLAM run has an origin of its own, so its pose holds only on its own map. AMCL's pose holds
// on the map that AMCL had, which is the current one if the pose came after that map.
Result<std::optional<StoredPose>> find_pose(const state::TopicState& map_topic,
                                            const ExportedMap& map,
                                            const std::string& space) {
    std::optional<StoredPose> newest;
    for (const std::string_view name : {"/pose", "/amcl_pose"}) {
        const std::string topic = space + std::string(name);
        const auto take = [&](const state::VisitedSample& one) {
            const WallTime received = one.sample.received;
            const bool is_on_map = name == "/pose"
                                       ? one.writer.guid.prefix == map.publisher
                                       : map_topic.version == 0 && received >= map.received;
            auto pose = wire::decode_stamped_pose(one.sample.payload);
            if (is_on_map && one.group.key.type == wire::stamped_pose_type && pose &&
                pose->frame == map.frame && (!newest || received > newest->received))
                newest = {*std::move(pose), topic, received};
            return true;
        };
        if (const Status read = state::for_each_sample({map_topic.source, topic}, take); !read)
            return tl::unexpected(read.error());
    }
    return newest;
}

// The robot may have moved since, so the covariance is that of "2D Pose Estimate" in RViz.
std::string message_of(const wire::StampedPose& pose) {
    std::array<std::string_view, 36> covariance{};
    covariance.fill("0.0");
    covariance[0] = covariance[7] = "0.25";  // of x and y
    covariance[35] = "0.0685";               // of the yaw
    const auto [x, y, z] = pose.position;
    const std::array<double, 4>& turn = pose.orientation;
    return fmt::format(
        "{{header: {{frame_id: {}}}, pose: {{pose: {{position: {{x: {:.3f}, y: {:.3f}, z: "
        "{:.3f}}}, "
        "orientation: {{x: {:.6f}, y: {:.6f}, z: {:.6f}, w: {:.6f}}}}}, covariance: [{}]}}}}",
        yaml_quoted(pose.frame),
        x,
        y,
        z,
        turn[0],
        turn[1],
        turn[2],
        turn[3],
        fmt::join(covariance, ","));
}

}  // namespace

void print_last_pose(const state::TopicState& topic, const ExportedMap& map) {
    constexpr std::string_view map_name = "/map";
    if (!topic.topic.ends_with(map_name) || !ros_topic_of_dds(topic.topic)) return;
    const std::string space = topic.topic.substr(0, topic.topic.size() - map_name.size());
    const auto found = find_pose(topic, map, space);
    if (!found) return print_error("the robot's pose cannot be read: " + found.error().text());
    const std::optional<StoredPose>& stored = *found;
    if (!stored) return print_text("No pose of the robot on this map is stored.\n");
    const Duration age = system_now().wall - stored->received;
    print_text(fmt::format(
        "The robot's last pose on this map is from {}, {}. If the robot has not moved since, give "
        "it to AMCL:\n",
        people_name(stored->topic),
        age < Duration{} ? "of an unknown age" : brief_duration(age) + " ago"));
    // In one line, so that the command can be copied.
    print(fmt::format("  ros2 topic pub --once {} geometry_msgs/msg/PoseWithCovarianceStamped {}\n",
                      shell_word(ros_topic_of_dds(space + "/initialpose").value_or("/initialpose")),
                      shell_word(message_of(stored->pose))));
}

}  // namespace durability::ctl
