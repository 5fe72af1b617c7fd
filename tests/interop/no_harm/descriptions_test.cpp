// The packaged rules cover descriptions and no other topic, and what they serve is right.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::descriptions_test {
namespace {

TEST_CASE("the daemon subscribes to a latched state only after keep --after-crash", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node panel(site.robot, vendor, "panel");
        panel.latch("/mode", "auto");
        panel.latch("/labels", "person");
        latch_named(site.robot, panel, "/map", "floor");
        site.robot.await_output({}, "/mode");
        site.robot.await_output({"explain", "/labels"}, "keep --after-crash /labels");
        expect(panel.matched("/mode") == 0 && panel.matched("/labels") == 0, "no subscription");
        site.robot.await_output({"keep", "--after-crash", "/labels"}, "survives only a crash");
        site.robot.await_stored("/labels", "person");
        panel.end(Fate::killed);
        expect_late_subscribers(site.robot,
                                {{"/map", {"floor"}}, {"/labels", {"person"}}, {"/mode", {}}});
        expect_late_subscribers(site.remote, {{"/map", {"floor"}}, {"/labels", {}}});
    });
}

TEST_CASE("a PERSISTENT writer on a ROS 2 name survives a reboot under the packaged rules",
          "[cover]") {
    run_once([](Site& site) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        const Words topics{"rt/calibration", "rt/map", "rt/goal", "rt/local_costmap/table"};
        for (const std::string& topic : topics) {
            const auto writer = site.robot.publisher(Vendor::cyclone,
                                                     {"--topic",
                                                      topic,
                                                      "--durability",
                                                      "persistent",
                                                      "--count",
                                                      "1",
                                                      "--wait-matched",
                                                      "1"});
            site.robot.await_output({"explain", topic}, "1 sample kept (disk)");
            meet(*writer, Fate::killed);
        }
        site.robot.reboot();
        for (const std::string& topic : topics) {
            site.robot.await_output({"explain", topic}, "1 sample kept (disk)");
            const std::string row = ask_daemon(site.robot.world(), {"explain", topic});
            expect(row.find("Only readers on") == std::string::npos,
                   "all hosts are served: " + row);
        }
    });
}

TEST_CASE("a dead node's map waits for as long as an empty map server lives", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        latch_and_end(site.robot, {site.robot, vendor, "slam"}, "/map", "old", Fate::killed);
        Node server(site.robot, vendor, "map_server");
        site.robot.await_output({"explain", "/map"}, server.advertise("/map"));
        Node amcl(site.robot, vendor, "amcl", {}, &server);
        amcl.subscribe("/map");
        watch(13s);
        amcl.expect_received("/map", {});
        site.robot.await_output({"explain", "/map"}, "a live publisher has no message yet");
        server.publish("/map", "new");
        amcl.await_value("/map", "new");
        watch(1s);
        amcl.expect_received("/map", {"new"});
    });
}

TEST_CASE("a subscriber that has its value sees its publisher's crash", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node server(site.robot, vendor, "map_server");
        latch_named(site.robot, server, "/map", "floor");
        Node watchdog(site.robot, vendor, "watchdog");
        site.robot.await_output({"readers", "/map", "--json"}, watchdog.subscribe("/map"));
        watchdog.await_value("/map", "floor");
        watch(1s);
        server.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
        await([&] { return watchdog.publishers("/map") == 0; }, "no publisher is left");
        watchdog.expect_received("/map", {"floor"});
    });
}

void correct_swapped_transform(Site& site, Vendor vendor, std::string_view rules) {
    site.robot.use_only_packaged_rules();
    site.robot.start_daemon(rules);
    Node swapped(site.robot, vendor, "static_transform_publisher_a");
    swapped.latch("/tf_static", "laser>base_link=1 laser>lens=3");
    site.robot.await_stored("/tf_static", "lens");
    swapped.end(Fate::killed);
    Node right(site.robot, vendor, "static_transform_publisher_b");
    right.latch("/tf_static", "base_link>laser=2 laser>bracket=4");
    site.robot.await_stored("/tf_static", "bracket");
    const Words tree{"laser=2", "lens=3", "bracket=4"};
    site.robot.world().stop_daemon();
    site.robot.start_daemon(rules);
    expect_late_subscribers(site.robot, {{"/tf_static", tree}});
    right.end(Fate::killed);
    expect_late_subscribers(site.robot, {{"/tf_static", tree}});
}

TEST_CASE("no ended transform closes a loop", "[cover]") {
    const std::string_view rules = GENERATE(std::string_view(), requested);
    for_each_vendor(
        [&](Site& site, Vendor vendor) { correct_swapped_transform(site, vendor, rules); });
}

TEST_CASE("each transform of a bridge on Fast DDS 2 survives", "[cover]") {
    const std::string_view rules = GENERATE(std::string_view(), requested);
    run_once([&](Site& site) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon(rules);
        Node bridge(site.robot, Vendor::fastdds, "bridge");
        bridge.latch("/tf_static", "lidar=1", "depth=0");
        bridge.publish("/tf_static", "camera=2");
        site.robot.await_stored("/tf_static", "camera");
        site.robot.world().stop_daemon();
        site.robot.start_daemon(rules);
        for (const char* transform : {"imu=3", "lidar=5", "gripper=4"})
            bridge.publish("/tf_static", transform);
        site.robot.await_stored("/tf_static", "gripper");
        bridge.end(Fate::killed);
        expect_late_subscribers(site.robot,
                                {{"/tf_static", {"lidar=5", "camera=2", "imu=3", "gripper=4"}}});
    });
}

TEST_CASE("a map's metadata ends with the map", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node slam(site.robot, vendor, "slam");
        latch_named(site.robot, slam, "/map_metadata", "old");
        latch_and_end(site.robot, std::move(slam), "/map", "old", Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"old"}}, {"/map_metadata", {"old"}}});
        Node server(site.robot, vendor, "map_server");
        latch_named(site.robot, server, "/map", "new");
        expect_late_subscribers(site.robot, {{"/map", {"new"}}, {"/map_metadata", {}}});
        server.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"new"}}, {"/map_metadata", {}}});
    });
}

TEST_CASE("nodes in a partition are covered", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        const Node outside(site.robot, vendor, "outside");
        latch_and_end(
            site.robot, {site.robot, vendor, "slam", {"partition"}}, "/map", "floor", Fate::killed);
        Node planner(site.robot, vendor, "planner", {"partition"});
        planner.subscribe("/map");
        planner.await_value("/map", "floor");
        expect_late_subscribers(site.robot, {{"/map", {}}});
    });
}

// map_saver_cli gives up after 2 s.
TEST_CASE("a killed process on a laptop does not delay its next subscriber", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        latch_and_end(site.robot, {site.robot, vendor, "slam"}, "/map", "floor", Fate::killed);
        Node rviz(site.remote, vendor, "rviz");
        rviz.subscribe("/map");
        rviz.await_value("/map", "floor");
        rviz.end(Fate::killed);
        // Before and after the end of the killed process's lease.
        for (const auto pause : {0ms, node_lease}) {
            watch(pause);
            Node saver(site.remote, vendor, "saver");
            const auto start = std::chrono::steady_clock::now();
            saver.subscribe("/map");
            saver.await_value("/map", "floor");
            expect(std::chrono::steady_clock::now() - start < 2s, "the map comes within 2 s");
            saver.end(Fate::ended);
        }
    });
}

TEST_CASE("the pose is stored for the export of the map, and never served", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const std::string file = site.robot.world().directory() / "rescued";
        const Words export_map{"export", "--force", "--map", file};
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node slam(site.robot, vendor, "slam");
        slam.latch("/map", "20", "grid");
        slam.latch("/pose", "0", "pose");
        // Fast enough for a stream, which crash cover would not record.
        for (int step = 0; step < 60; ++step) {
            slam.publish("/pose", "1");
            std::this_thread::sleep_for(50ms);
        }
        slam.publish("/pose", "2.5");
        site.robot.await_output(export_map, "position: {x: 2.500, y: 0.000, z: 0.000}");
        slam.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/pose", {}}}, "pose");
        site.robot.await_output(export_map, " ago. If the robot has not moved since");
        site.robot.await_output(export_map,
                                "ros2 topic pub --once /initialpose "
                                "geometry_msgs/msg/PoseWithCovarianceStamped '{header: {frame_id: "
                                "\"map\"}, pose: {pose: {position: {x: 2.500,");

        // The next run has another origin, and no map yet.
        Node next(site.robot, vendor, "slam");
        next.latch("/pose", "0", "pose");
        site.robot.await_output(export_map, "No pose of the robot on this map is stored.");
        Node amcl(site.robot, vendor, "amcl");
        amcl.latch("/amcl_pose", "-7", "pose");
        site.robot.await_output(export_map, "position: {x: -7.000,");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::descriptions_test
