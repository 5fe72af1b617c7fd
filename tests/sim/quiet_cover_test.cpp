// Crash cover stays out of the robot's way until it is needed, and then says what it does.
#include "sim/covered_robot.hpp"

#include <fmt/format.h>

namespace quiet_cover_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

TEST_CASE_METHOD(CoveredRobot, "the replay writer exists only while it serves", "[cover]") {
    start_daemon();
    RosProcess recorder = start("recorder");
    const AppReader& present = recorder.subscribe("/mode");
    RosProcess panel = latch("panel", "/mode", {1});
    CHECK(publishers_for(recorder, "/mode") == 1);
    panel.exit();
    world.run(1s);
    CHECK(publishers_for(recorder, "/mode") == 0);
    CHECK(publishers_for(start("_ros2cli_7"), "/mode") == 0);

    // Each round ends the cover in another way.
    for (std::uint32_t round = 0; round < 3; ++round) {
        CAPTURE(round);
        RosProcess sibling = start("sibling", 1 + round);
        latch("panel", "/mode", {2 + round}, 1 + round).crash();
        world.run(25s);
        RosProcess late = start("late");
        late.subscribe("/mode");
        CHECK(echo("/mode") == std::to_string(2 + round));
        CHECK(publishers_for(late, "/mode") == 1);
        CHECK(publishers_for(recorder, "/mode") == 0);
        if (round == 0) sibling.exit();
        if (round == 1) latch("guard", "/mode", {9}).exit();
        if (round == 2) {
            // The daemon is killed before it can dispose the writer.
            sibling.exit();
            world.run(10ms);
            world.end_daemon(Ending::killed);
            world.start_daemon();
        }
        world.run(6s);
        CHECK(publishers_for(late, "/mode") == 0);
        late.exit();
    }
    CHECK(heard_by(present) == "1 2 3 9 4");
    CHECK(lines_of(EventKind::ReaderStalled).empty());
}

// Without its daemon, `ros2 topic echo` takes type and QoS from the graph after 500 ms.
TEST_CASE_METHOD(CoveredRobot,
                 "a tool sees a killed node's topic before it subscribes",
                 "[cover]") {
    start_daemon();
    const RosProcess sibling = start("sibling", GENERATE(1U, 2U));
    RosProcess slam = latch("slam", "/map", {1}, 1);
    world.run(6s);
    const RosProcess earlier = start("_ros2cli_6");
    slam.crash();
    world.run(GENERATE(0ms, 1'500ms));
    RosProcess tool = start("_ros2cli_7");
    world.run(400ms);
    REQUIRE(publishers_for(tool, "/map") == 1);
    const AppReader& reader = tool.subscribe("/map");
    world.run(1s);
    CHECK(heard_by(reader) == "1");
}

TEST_CASE_METHOD(CoveredRobot, "the replay writer goes when its samples expire", "[cover]") {
    for (TopicRule& rule : world.config.topics)
        rule.contract.max_age = 5min;
    start_daemon();
    latch("panel", "/mode", {1}).crash();
    RosProcess recorder = start("recorder");
    recorder.subscribe("/mode");
    world.run(4min);
    CHECK(publishers_for(recorder, "/mode") == 1);
    world.run(4min);
    CHECK(publishers_for(recorder, "/mode") == 0);
}

TEST_CASE_METHOD(CoveredRobot, "a tool's transform does not end a live node's cover", "[cover]") {
    start_daemon();
    RosProcess mount = latch("mount", "/tf_static", {1, {"lidar"}});
    const bool crashes_first = GENERATE(false, true);
    if (crashes_first) mount.crash();
    latch("_ros2cli_7", "/tf_static", {2, {"camera"}}).exit();
    world.run(1s);
    if (!crashes_first) mount.crash();
    // After the crash the tool may have corrected the very frame, which the daemon cannot see.
    CHECK(echo("/tf_static") == (crashes_first ? "" : "1(lidar)"));
}

TEST_CASE_METHOD(CoveredRobot, "a frame that a node has dropped hides no newer one", "[cover]") {
    start_daemon();
    latch("mount", "/tf_static", {1, {"camera", "imu"}}).exit();
    RosProcess other = latch("other", "/tf_static", {2, {"camera"}});
    latch("mount", "/tf_static", {3, {"imu"}});
    if (GENERATE(false, true)) {
        world.end_daemon(Ending::killed);
        start_daemon();
    }
    other.crash();
    CHECK_THAT(echo("/tf_static"), Catch::Contains("2(camera)"));
}

TEST_CASE_METHOD(CoveredRobot, "a stopped daemon leaves no reader to wait for", "[cover]") {
    start_daemon();
    RosProcess server = start("server");
    ModelWriter& map = server.advertise("/map");
    server.publish(map, {1});
    world.run(1s);
    CHECK(map.matched() == 1);
    world.end_daemon(Ending::stopped);
    world.run(10ms);
    CHECK(map.matched() == 0);
    server.publish(map, {2});
    start_daemon();
    CHECK(map.matched() == 1);
    server.crash();
    CHECK(echo("/map") == "2");
}

TEST_CASE_METHOD(CoveredRobot, "withheld samples give way to live ones", "[cover]") {
    const int limit = GENERATE(0, 1, 2);
    const bool share_topic = limit != 2 && GENERATE(false, true);
    CAPTURE(limit, share_topic);
    if (limit == 0) world.config.limits.total_bytes_memory = 64U << 10U;
    if (limit == 1) world.config.limits.total_samples = 5;
    if (limit == 2) world.config.limits.served_groups = 5;
    start_daemon();
    latch("guard", "/enable", {1}).crash();
    world.run(25s);
    const auto latch_large = [&](const std::string& name, const std::string& topic) {
        RosProcess node = start(name);
        ModelWriter& writer = node.advertise(topic);
        Buffer payload(10'000);
        payload[1] = 1;  // little-endian CDR
        world.say(node.application(), writer, payload);
        CHECK(world.run_until_kept(writer, 5s));
        world.run(500ms);
        return node;
    };
    for (int node = 0; node < 12; ++node)
        latch_large(fmt::format("once_{}", node), fmt::format("/t{}", share_topic ? 0 : node))
            .exit();
    latch_large("server", "/map").crash();
    CHECK(echo("/map") == std::to_string(malformed_value));
    CHECK(echo("/enable") == "1");
    CHECK(lines_of(EventKind::IngestStalled).empty());
}

TEST_CASE_METHOD(CoveredRobot, "a purged withheld value uncovers no older one", "[cover]") {
    world.config.limits.total_samples = 2;
    start_daemon();
    start("planner", 1);
    RosProcess guard = latch("guard", "/enable", {1}, 1);
    latch("panel", "/enable", {2}).exit();
    latch("server", "/map", {3}, 1).crash();
    guard.crash();
    CHECK(echo("/map") == "3");
    CHECK(echo("/enable").empty());
}

TEST_CASE_METHOD(CoveredRobot,
                 "a stream is not covered, but a burst or a slow topic is",
                 "[cover]") {
    start_daemon();
    RosProcess controller = start("controller");
    ModelWriter& odometry = controller.advertise("/odom");
    ModelWriter& map = controller.advertise("/map");
    ModelWriter& mode = controller.advertise("/mode");
    for (std::uint32_t step = 1; step <= 400; ++step) {
        controller.publish(odometry, {step});
        if (step % 25 == 0) controller.publish(map, {step});
        if (step <= 100) controller.publish(mode, {step});
        world.run(10ms);
    }
    CHECK(odometry.matched() == 0);
    const TopicExplanation explained = world.daemon().explain("rt/odom");
    CHECK(explained.groups.empty());
    CHECK_THAT(explained.writers.at(0).reason, Contains("a stream"));
    controller.crash();
    CHECK(echo("/odom").empty());
    CHECK(echo("/map") == "400");
    CHECK(echo("/mode") == "100");
    world.run(25s);
    latch("calibration", "/odom", {7}).crash();
    CHECK(echo("/odom") == "7");
}

TEST_CASE_METHOD(CoveredRobot, "a stream is covered again once it is slow", "[cover]") {
    start_daemon();
    RosProcess slam = start("slam");
    ModelWriter& map = slam.advertise("/map");
    std::uint32_t value = 0;
    const auto publish = [&](int count, Duration interval) {
        for (int sent = 0; sent < count; ++sent) {
            slam.publish(map, {++value});
            world.run(interval);
        }
    };
    publish(300, 100ms);
    CHECK(world.daemon().explain("rt/map").groups.empty());
    CHECK(world.daemon().events_of(EventKind::ServedFromDiscovery) == 1);
    SECTION("slow") {
        publish(80, 250ms);
    }
    SECTION("silent, for the second time") {
        world.run(20s);
        publish(30, 100ms);
        CHECK(map.matched() == 0);
        world.run(5s);
    }
    CHECK(map.matched() == 1);
    slam.crash();
    CHECK(echo("/map") == std::to_string(value));
}

TEST_CASE_METHOD(CoveredRobot, "a crash is reported although the node is back first", "[cover]") {
    start_daemon();
    latch("slam", "/map", {1}).crash();
    latch("slam", "/map", {2});
    world.run(25s);
    CHECK_THAT(lines_of(EventKind::WriterRetired), Contains("node=/slam end=crash"));
}

TEST_CASE_METHOD(CoveredRobot, "each topic's event says which node ended, and how", "[cover]") {
    start_daemon();
    latch("companion", "/mode", {1});
    std::vector nodes{latch("a", "/x", {1}), latch("b", "/y", {1}), latch("c", "/z", {1})};
    latch("d", "/w", {1}).exit();
    for (RosProcess& node : nodes)
        node.crash();
    world.run(21s);
    const std::string lines = lines_of(EventKind::WriterRetired);
    CHECK_THAT(lines,
               Contains("node=/a end=crash") && Contains("node=/b end=crash") &&
                   Contains("node=/c end=crash") && Contains("node=/d end=exit") &&
                   !Contains("suppressed"));
    world.end_daemon(Ending::killed);
    start_daemon();
    const WriterStatus crashed = world.daemon().explain("rt/x").groups.at(0).ended_writers.at(0);
    CHECK(crashed.owner.node == "/a");
    CHECK(crashed.is_served);
    CHECK(describe_end(crashed.owner) == "crashed 26 s ago (SIGKILL)");
    CHECK(why_withheld("/w") == "its publisher exited cleanly");

    // A node that ends again and again is one subject.
    for (int run = 0; run < 5; ++run)
        latch("e", "/v", {1}).exit();
    CHECK(world.daemon().events_of(EventKind::WriterRetired) == 1);
}

TEST_CASE_METHOD(CoveredRobot,
                 "diagnostics name the crashed node, also after a restart",
                 "[cover]") {
    world.config.diagnostics = GENERATE(false, true);
    start_daemon();
    const RosProcess monitor = start("monitor");
    const AppReader& reader = world.create_reader(
        monitor.application(),
        {.topic = "rt/diagnostics",
         .type = "diagnostic_msgs::msg::dds_::DiagnosticArray_",
         .durability = DurabilityKind::volatile_,
         .reliability = GENERATE(ReliabilityKind::reliable, ReliabilityKind::best_effort)});
    const auto last = [&] {
        const Buffer& payload = reader.received.back().words;
        return std::string(payload.begin(), payload.end());
    };
    RosProcess slam = latch("slam", "/map", {1});
    world.run(3s);
    if (!world.config.diagnostics) {
        CHECK(publishers_for(monitor, "/diagnostics") == 0);
        return;
    }
    REQUIRE(reader.count() >= 3);
    CHECK_THAT(last(), Contains("recording 1 topic") && Contains("serving no crashed node's data"));
    slam.crash();
    world.run(25s);
    CHECK_THAT(last(), Contains("serving /map of /slam, crashed 2"));
    world.end_daemon(Ending::killed);
    start_daemon();
    CHECK(publishers_for(monitor, "/diagnostics") == 1);
    latch("slam", "/map", {2});
    world.run(2s);
    CHECK_THAT(last(), Contains("serving no crashed node's data"));
}

}  // namespace quiet_cover_test
