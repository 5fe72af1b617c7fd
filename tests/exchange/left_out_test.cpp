// What import leaves out of a bag, and that it says so.
#include "robot.hpp"

#include <catch2/catch.hpp>

#include <map>

namespace durability::test::left_out_test {
namespace {

using namespace offline;
using Catch::Contains;

constexpr const char* string_type = "std_msgs/msg/String";

void record(ForeignMcap& bag,
            const std::string& topic,
            const std::vector<std::uint64_t>& seconds,
            const std::string& type = string_type) {
    const auto channel = bag.channel(topic, type, offering("1"));
    for (const std::uint64_t second : seconds)
        bag.message(channel, second * 1'000'000'000, string_message(std::to_string(second)));
}

TEST_CASE("a trajectory or another command is imported only by its name", "[left_out]") {
    const std::map<std::string, std::string> commands{
        {"/arm/in", "trajectory_msgs/msg/JointTrajectory"},
        {"/arm/point", "trajectory_msgs/JointTrajectoryPoint"},
        {"/base/reference", "geometry_msgs/msg/TwistStamped"},
        {"/key_vel", "geometry_msgs/msg/Twist"},
        {"/drive", "ackermann_msgs/msg/AckermannDriveStamped"},
        {"/servo", "control_msgs/msg/JointJog"},
        {"/gripper", "control_msgs/msg/GripperCommand"},
        {"/pad", "sensor_msgs/msg/Joy"},
        {"/plan", "nav_msgs/msg/Path"},
        {"/fmu/in/motors", "px4_msgs/msg/ActuatorMotors"},
        {"/goal_pose", "geometry_msgs/msg/PoseStamped"},
        {"/mavros/setpoint_position/local", "geometry_msgs/msg/PoseStamped"},
        {"/commands/motor/speed", "std_msgs/msg/Float64"},
        {"/velocity_controller/commands", "std_msgs/msg/Float64MultiArray"}};
    const std::map<std::string, std::string> states{
        {"/command_center/robot_description", string_type},
        {"/goalkeeper", string_type},
        {"/dock_pose", "geometry_msgs/msg/PoseStamped"},
        {"/arm/state", "control_msgs/msg/JointTrajectoryControllerState"},
        {"/trajectory_node_list", "visualization_msgs/msg/MarkerArray"}};
    ForeignMcap bag;
    for (const auto& topics : {commands, states}) {
        for (const auto& [topic, type] : topics)
            record(bag, topic, {1}, type);
    }
    Robot robot;
    robot.start();
    const std::string file = robot.folder.write("bag.mcap", text_of(bag.finish()));
    const std::string said = succeeded(robot.tool({"import", file, "--topic", "/*"}));
    for (const auto& [topic, type] : commands) {
        CHECK_THAT(said, Contains(topic + " is left out: it can move a robot"));
        CHECK(robot.payloads("rt" + topic).empty());
    }
    for (const auto& [topic, type] : states) {
        CAPTURE(topic);
        CHECK(robot.payloads("rt" + topic).size() == 1);
    }
    succeeded(robot.tool({"import", file, "--topic", "/arm/in"}));
    CHECK(robot.payloads("rt/arm/in").size() == 1);

    const std::string exported = robot.folder.path("export.mcap");
    succeeded(robot.tool({"export", exported}));
    CHECK_THAT(succeeded(robot.tool({"import", exported})),
               Contains("/arm/in is left out: it can move a robot"));
}

TEST_CASE("import reports the topics, messages and attachments that it leaves out", "[left_out]") {
    ForeignMcap bag;
    record(bag, "/whole", {1});
    record(bag, "/zones", {1, 2});
    record(bag, "/zones", {3});
    record(bag, "/late", {9});
    record(bag, "/silent", {});
    exchange::append_record(bag.records, exchange::Opcode::attachment, [](ByteWriter& out) {
        out.zeros(8 + 8);
        write_sized_text(out, "camera.yaml");
        out.zeros(4 + 8 + 4);
    });
    Robot robot;
    robot.start();
    const std::string file = robot.folder.write("bag.mcap", text_of(bag.finish()));
    const std::string said = succeeded(robot.tool({"import", file, "--at", "5s"}));
    CHECK_THAT(said, Contains("/zones: 2 of 3 messages are left out"));
    CHECK_THAT(said, Contains("/late is left out: its first message comes after"));
    CHECK_THAT(said, Contains("/silent is left out: it has no message"));
    CHECK_THAT(said, Contains("1 attachment left out"));
    CHECK_THAT(succeeded(robot.tool({"import", file, "--topic", "/whole"})),
               Contains("--topic leaves out 3 other topics") && !Contains("is left out") &&
                   !Contains("are left out"));
    failed(69, robot.tool({"import", file, "--topic", "/silent"}));

    Content wordy = latched("rt/wordy", "x");
    wordy.description.groups.at(0).definition = {"ros2msg", std::string(2'000, '#')};
    robot.stop();
    robot.folder.write("durabilityd.yaml",
                       "limits: {type_bytes: 1KiB}\ntopics: [{topic: /wordy}]\n");
    robot.start();
    CHECK_THAT(succeeded(robot.tool({"import", robot.file_with({wordy})})),
               Contains("/wordy: its message definition is left out"));
}

TEST_CASE("import names the files of a bag that it does not read", "[left_out]") {
    Robot robot;
    robot.start();
    for (const std::uint64_t part : {0U, 1U, 2U}) {
        ForeignMcap bag;
        record(bag, fmt::format("/part{}", part), {part + 1});
        robot.folder.write(fmt::format("bag/bag_{}.mcap", part), text_of(bag.finish()));
    }
    const std::string bag = robot.folder.path("bag");
    CHECK_THAT(succeeded(robot.tool({"import", bag})), !Contains("left out"));

    robot.folder.write("bag/metadata.yaml",
                       "rosbag2_bagfile_information:\n"
                       "  relative_file_paths: [bag_0.mcap, bag_1.mcap]\n"
                       "  topics_with_message_count: [{topic_metadata: {name: /part1}}]\n");
    CHECK_THAT(succeeded(robot.tool({"import", bag + "/"})),
               Contains("bag_2.mcap: the file is left out: metadata.yaml") && !Contains("bag_1"));
    const std::string first = bag + "/bag_0.mcap";
    CHECK_THAT(succeeded(robot.tool({"import", first})),
               Contains("bag_1.mcap: the file is left out: only one file") &&
                   Contains("/part1 is left out"));
    std::filesystem::resize_file(first, std::filesystem::file_size(first) - 10);
    CHECK_THAT(succeeded(robot.tool({"import", bag, "--partial"})),
               Contains("bag_1.mcap: the file is left out: an earlier one is cut short"));
}

}  // namespace
}  // namespace durability::test::left_out_test
