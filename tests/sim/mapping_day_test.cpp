// The steps around a mapping run: save the map, crash, fetch the map, start Nav2.
#include "sim/covered_robot.hpp"

#include "config/loader.hpp"

namespace mapping_day_test {

using namespace durability;
using namespace durability::test;

struct Robot : CoveredRobot {
    bool is_kept{false};

    // The rules of a file in conf.d, which precede the packaged ones.
    void add_rules(const std::string& file, const std::string& text) {
        const auto loaded = config::load_text("/etc/durabilityd/conf.d/" + file, text);
        REQUIRE(loaded.has_value());
        const std::vector<TopicRule>& rules = loaded->config.topics;
        world.config.topics.insert(world.config.topics.begin(), rules.begin(), rules.end());
    }
    void keep_map() {
        add_rules("keep-map.yaml",
                  "topics: [{topic: /map, serve: transient_local, storage: disk}]");
    }
    // SLAM crashes under crash cover, or exits while its map is kept.
    void leave_map() {
        is_kept = GENERATE(false, true);
        UNSCOPED_INFO("kept: " << is_kept);
        if (is_kept) keep_map();
        start_daemon();
        RosProcess slam = latch("slam", "/map", {1});
        is_kept ? slam.exit() : slam.crash();
        world.run(25s);
    }
    // What a subscriber gets after the crash of a topic's publisher.
    std::string after_crash(const std::string& topic, std::string_view type) {
        RosProcess guard = start("guard");
        guard.publish(guard.advertise(topic, {.type = type}), {1});
        world.run(1s);
        guard.crash();
        const AppReader& reader = start("motor").subscribe(topic, {.type = type});
        world.run(25s);
        return heard_by(reader);
    }
};

TEST_CASE_METHOD(Robot, "commands and flags are covered only by a user's rule", "[mapping]") {
    const auto [topic, type, is_command] = GENERATE(table<std::string, std::string, bool>({
        {"/stop_released", "std_msgs::msg::dds_::Bool_", true},
        {"/r1/go", "std_msgs::msg::dds_::Empty_", true},
        {"/enabled", "example_interfaces::msg::dds_::Bool_", true},
        {"/velocity", "geometry_msgs::msg::dds_::TwistStamped_", true},
        {"/goal_pose", "geometry_msgs::msg::dds_::PoseStamped_", true},
        {"/goal_markers", "visualization_msgs::msg::dds_::MarkerArray_", false},
        {"/dock_pose", "geometry_msgs::msg::dds_::PoseStamped_", false},
    }));
    const std::string rule =
        GENERATE("",
                 "{topic: '/*', kind: command, storage: memory, after: crash, readers: local}",
                 "{topic: '/*', storage: memory}");
    CAPTURE(topic, rule);
    if (!rule.empty()) add_rules("own.yaml", "topics: [" + rule + "]");
    start_daemon();
    const bool is_left_out = is_command && rule.empty();
    CHECK(after_crash(topic, type) == (is_left_out ? "" : "1"));
    const auto is_the_reason = [](const std::string& remark) {
        return remark.starts_with("the topic is a command or a flag");
    };
    CHECK(std::ranges::any_of(world.daemon().explain("rt" + topic).remarks, is_the_reason) ==
          is_left_out);
}

TEST_CASE_METHOD(Robot, "an old map waits for the first one of a live publisher", "[mapping]") {
    leave_map();
    RosProcess server = start("map_server", 1);
    ModelWriter& map = server.advertise("/map");
    const AppReader& amcl = start("amcl", 1).subscribe("/map");
    world.run(9s);
    CHECK(heard_by(amcl).empty());
    SECTION("the map server is activated") {
        server.publish(map, {2});
        world.run(20s);
        CHECK(heard_by(amcl) == "2");
    }
    SECTION("it stays inactive") {
        world.run(1500ms);
        CHECK(heard_by(amcl) == (is_kept ? "1" : ""));
        world.run(10min);
        CHECK(heard_by(amcl) == (is_kept ? "1" : ""));
    }
    SECTION("it crashes") {
        server.crash();
        world.run(25s);
        CHECK(heard_by(amcl) == "1");
    }
    SECTION("it exits") {
        server.exit();
        world.run(500ms);
        CHECK(heard_by(amcl) == "1");
    }
}

TEST_CASE_METHOD(Robot, "crashes that are noticed late leave one version each", "[mapping]") {
    start_daemon();
    // Only leases reveal these ends. That of Cyclone DDS is the shorter one, and can expire first.
    world.isolate(latch("mapper_1", "/map", {1}).application());
    vendor = vendor::eclipse;
    world.isolate(latch("mapper_2", "/map", {2}).application());
    latch("mapper_3", "/map", {3});
    world.run(30s);
    using Sources = std::vector<std::string>;
    std::set<Sources> versions;
    for (const MapVersion& map : world.daemon().status().map_versions)
        versions.insert(map.version.sources);
    CHECK(versions == std::set{Sources{"/mapper_1"}, Sources{"/mapper_2"}});
}

TEST_CASE_METHOD(Robot, "without a live publisher the old map comes at once", "[mapping]") {
    leave_map();
    const AppReader& amcl = start("amcl").subscribe("/map");
    world.run(500ms);
    CHECK(heard_by(amcl) == "1");
}

TEST_CASE_METHOD(Robot, "a killed tool leaves nothing for the robot", "[mapping]") {
    start_daemon();
    const std::string tool = GENERATE("rosbag2_player", "rqt_gui_py_node_41", "_test_node_A41");
    RosProcess player = latch(tool, "/map", {1});
    player.publish(player.advertise("/tf_static"), {1, {"lidar"}});
    world.run(5s);
    player.crash();
    CHECK(echo("/map").empty());
    CHECK(echo("/tf_static").empty());
}

TEST_CASE_METHOD(Robot, "a hidden node of the robot is no tool", "[mapping]") {
    start_daemon();
    RosProcess server = latch("_x", "/map", {1});
    world.run(5s);
    server.crash();
    CHECK(echo("/map").size() == 1);
}

TEST_CASE_METHOD(Robot, "containers that start together are separate launches", "[mapping]") {
    place.is_in_container = true;
    start_daemon();
    latch("driver", "/mode", {1}, 2);
    RosProcess planner = start("planner", 1);
    RosProcess server = latch("map_server", "/map", {1}, 1);
    world.run(10s);
    server.crash();
    CHECK(echo("/map") == "1");
    planner.crash();
    const AppReader& restarted = start("planner", 1).subscribe("/map");
    world.run(30s);
    CHECK(heard_by(restarted).empty());
}

TEST_CASE_METHOD(Robot, "a process that left long before a crash ends no cover", "[mapping]") {
    const bool is_child = GENERATE(true, false);
    const bool has_launcher = GENERATE(false, true);
    const auto [is_clean, pause, expected] = GENERATE(table<bool, Duration, std::string>(
        {{true, 5100ms, "1"}, {true, 10min, "1"}, {true, 4s, ""}, {false, 60s, ""}}));
    const bool restarts_daemon = pause == 10min;
    CAPTURE(is_child, has_launcher, is_clean, pause.count());
    start_daemon();
    std::optional<RosProcess> launcher;
    if (has_launcher) launcher.emplace(start("launch_ros_41", 1));
    RosProcess slam = latch("slam", "/map", {1}, 1);
    world.run(30s);
    RosProcess passer = is_child ? start("helper", 1) : latch("teleop", "/mode", {1});
    world.run(1s);
    is_clean ? passer.exit() : passer.crash();
    world.run(pause);
    if (restarts_daemon) {
        world.end_daemon(Ending::killed);
        start_daemon();
    }
    slam.crash();
    world.run(100ms);
    if (launcher) launcher->exit();
    CHECK(echo("/map") == expected);
    world.daemon().service().check_invariants();
}

TEST_CASE_METHOD(Robot, "map_saver on another host gets the map within its 2 s", "[mapping]") {
    world.network.host_link.delay = GENERATE(Duration{500us}, Duration{50ms});
    start_daemon();
    latch("slam", "/map", {1}).crash();
    RosProcess viewer(world, {"rviz", vendor, {1}});
    if (GENERATE(false, true)) {
        world.run(5s);
        viewer.crash();
    }
    world.run(GENERATE(0s, 15s, 30s));
    const AppReader& saver = RosProcess(world, {"map_saver", vendor, {1}}).subscribe("/map");
    world.run(1500ms);
    CHECK(heard_by(saver) == "1");
}

TEST_CASE_METHOD(Robot, "a host that comes into reach is asked for its publishers", "[mapping]") {
    start_daemon();
    world.network.host_link.is_up = false;
    latch("slam", "/map", {1}).crash();
    place.host = 1;
    latch("map_server", "/map", {2});
    // The map server's next announcement comes at any time after the subscriber's first.
    world.run(30s + GENERATE(range(0, 8)) * 500ms);
    world.network.host_link.is_up = true;
    const AppReader& amcl = start("amcl").subscribe("/map");
    world.run(20s);
    CHECK(heard_by(amcl) == "2");
}

TEST_CASE_METHOD(Robot, "a writer's cleanup delay does not shorten what is kept", "[mapping]") {
    // As `keep` writes it for a ROS 2 topic and a DDS topic, by hand, and without that promise.
    const auto [file, topic, rule, stays] =
        GENERATE(table<std::string, std::string, std::string, bool>({
            {"keep-map.yaml", "rt/map", "topic: /map, serve: transient_local, storage: disk", true},
            {"keep-map.yaml", "map", "topic: map, serve: transient_local, storage: disk", true},
            {"own.yaml", "rt/map", "topic: /map", true},
            {"own.yaml", "map", "topic: map, serve: transient_local", false},
            {"keep-map.yaml", "rt/map", "topic: /map, contract: {cleanup_delay: 60s}", false},
        }));
    CAPTURE(file, rule);
    add_rules(file, "topics: [{" + rule + "}]");
    start_daemon();
    Application& bridge = world.start_application(vendor::eclipse, place);
    world.write_history(
        bridge, 1, {.topic = topic, .depth = 1, .service = DurabilityServiceQos{{60, 0}}});
    world.end_application(bridge, Ending::farewell);
    world.run(100s);
    if (GENERATE(false, true)) {
        world.end_daemon(Ending::stopped);
        start_daemon();
    }
    const AppReader& late = world.create_reader(world.start_application(vendor, place), {topic});
    world.run(15s);
    CHECK(late.count() == (stays ? 1U : 0U));
}

}  // namespace mapping_day_test
