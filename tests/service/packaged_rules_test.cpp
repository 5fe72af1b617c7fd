// What the packaged rules do with the latched topics of real robots.
#include "config/loader.hpp"
#include "model/ros_names.hpp"
#include "service/rules/crash_cover.hpp"
#include "support/cover_all.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <sstream>

namespace packaged_rules_test {

using namespace durability;
using namespace durability::service;

namespace {

const std::vector<TopicRule>& packaged() {
    static const std::vector<TopicRule> rules =
        config::load_text("zz-ros2.yaml",
                          test::content_of(test::source_path("config/conf.d/zz-ros2.yaml")))
            .value()
            .config.topics;
    return rules;
}

const TopicRule* rule_for(const std::string& topic, const std::string& type) {
    return find_rule(packaged(), dds_topic_of_ros(topic), dds_type_of_ros(type), {});
}

// "served", "stored" or "ignored", for a latched publisher.
std::string fate_of(const std::string& topic, const std::string& type) {
    const TopicRule* const rule = rule_for(topic, type);
    constexpr DurabilityKind latched = DurabilityKind::transient_local;
    if (judge(rule, dds_topic_of_ros(topic), latched) != ServeVerdict::serve) return "ignored";
    const ServePolicy policy = policy_of(rule, latched);
    CHECK(policy.is_cover());
    CHECK(resolve_storage(rule, latched) == StorageKind::memory);
    return policy.has_readers() ? "served" : "stored";
}

constexpr const char* grid = "nav_msgs/msg/OccupancyGrid";
constexpr const char* cloud = "sensor_msgs/msg/PointCloud2";
constexpr const char* pose = "geometry_msgs/msg/PoseWithCovarianceStamped";
constexpr const char* text = "std_msgs/msg/String";

}  // namespace

TEST_CASE("the packaged rules serve descriptions, store the pose, and ignore the rest") {
    const std::string space = GENERATE("", "/r1", "/fleet/r2");
    const auto [topic, type, fate] = GENERATE(table<std::string, std::string, std::string>({
        {"/map", grid, "served"},
        {"/keepout_filter_mask", grid, "served"},
        {"/rtabmap/map", grid, "served"},
        {"/map_metadata", "nav_msgs/msg/MapMetaData", "served"},
        {"/costmap_filter_info", "nav2_msgs/msg/CostmapFilterInfo", "served"},
        {"/octomap_binary", "octomap_msgs/msg/Octomap", "served"},
        {"/map/pointcloud_map", cloud, "served"},
        {"/map/vector_map", "autoware_map_msgs/msg/LaneletMapBin", "served"},
        {"/nav_graphs", "rmf_building_map_msgs/msg/Graph", "served"},
        {"/robot_description", text, "served"},
        {"/robot_description_semantic", text, "served"},
        {"/tf_static", "tf2_msgs/msg/TFMessage", "served"},
        {"/camera/camera_info", "sensor_msgs/msg/CameraInfo", "served"},
        {"/amcl_pose", pose, "stored"},
        {"/pose", pose, "stored"},
        {"/initialpose", pose, "ignored"},
        {"/operation_mode", text, "ignored"},
        {"/controller_selector", text, "ignored"},
        {"/lift_requests", "rmf_lift_msgs/msg/LiftRequest", "ignored"},
        {"/safety_mode", "ur_dashboard_msgs/msg/SafetyMode", "ignored"},
        {"/save_map", text, "ignored"},
        {"/enable/map", "std_msgs/msg/Bool", "ignored"},
        {"/mow_progress", grid, "ignored"},
        {"/global_costmap/costmap", grid, "ignored"},
        {"/local_costmap/voxel_layer", grid, "ignored"},
        {"/downsampled_costmap", grid, "ignored"},
        {"/grid_prob_map", grid, "ignored"},
        {"/rtabmap/octomap_grid", grid, "ignored"},
        {"/rtabmap/cloud_map", cloud, "ignored"},
    }));
    CAPTURE(space, topic);
    CHECK(fate_of(space + topic, type) == fate);

    // A PERSISTENT writer gets what it would get without a rule.
    GroupMeta meta;
    meta.key.topic = dds_topic_of_ros(space + topic);
    meta.key.durability = DurabilityKind::persistent;
    const TopicRule* const rule = rule_for(space + topic, type);
    CHECK(judge(rule, meta.key.topic, meta.key.durability) == ServeVerdict::serve);
    CHECK(policy_of(rule, meta.key.durability) == ServePolicy{});
    CHECK(resolve_storage(rule, meta.key.durability) == StorageKind::disk);
    CHECK(resolve_group(rule, meta, {}).contract == Contract{});
}

// Each line of the file has a topic, its type, and "description", "status" or "command".
TEST_CASE("the packaged rules serve no status or command of a table of real topics", "[.table]") {
    const char* const path = std::getenv("DURABILITYD_TOPIC_TABLE");
    REQUIRE(path != nullptr);
    std::istringstream lines(test::content_of(path));
    std::map<std::string, int> all;
    std::map<std::string, int> served;
    for (std::string line; std::getline(lines, line);) {
        std::string topic;
        std::string type;
        std::string label;
        std::istringstream(line) >> topic >> type >> label;
        if (!topic.starts_with('/')) continue;
        const bool is_served = fate_of(topic, type) == "served";
        CAPTURE(line);
        CHECK((!is_served || label == "description"));
        ++all[label];
        served[label] += is_served ? 1 : 0;
    }
    for (const auto& [label, count] : all)
        WARN(label << ": " << served[label] << " of " << count << " are served");
    CHECK(2 * served["description"] > all["description"]);
}

TEST_CASE("the changelog has the rule that the tests use to cover every topic", "[docs]") {
    CHECK_THAT(test::content_of(test::source_path("CHANGELOG.md")),
               Catch::Contains(std::string(test::rule_that_covers_all)));
}

}  // namespace packaged_rules_test
