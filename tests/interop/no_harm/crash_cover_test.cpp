// Under crash cover the daemon stands in for a crashed publisher, and for no other.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>

namespace durability::interop::no_harm::crash_cover_test {
namespace {

// Longer than any wait of a scenario: the lease cannot be what reveals a crash.
constexpr const char* long_lease = "lease=300000";

TEST_CASE("a killed publisher is served before its lease expires and after daemon restarts",
          "[cover][quick][cpu:5]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        latch_and_end(site.robot,
                      {site.robot, vendor, "map_server", {long_lease}},
                      "/map",
                      "floor",
                      Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
        site.robot.world().kill_daemon();
        site.robot.start_daemon();
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
        site.robot.world().stop_daemon();
        site.robot.start_daemon();
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
    });
}

TEST_CASE("a killed publisher is served on another host and not repeated to a present subscriber",
          "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node present(site.remote, vendor, "planner");
        const std::string reader = present.subscribe("/map");
        Node server(site.robot, vendor, "map_server");
        server.advertise("/map");
        site.robot.await_output({"readers", "/map", "--json"}, reader);
        server.publish("/map", "floor");
        present.await_value("/map", "floor");
        site.robot.await_stored("/map", "floor");
        server.end(Fate::killed);
        site.robot.await_live_writers("/map", 0);
        expect_late_subscribers(site.remote, {{"/map", {"floor"}}});
        present.expect_received("/map", {"floor"});
    });
}

TEST_CASE("the description of a killed publisher is served when the hold is over", "[cover][H7]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const std::string topic = "/robot_description";
        site.robot.start_daemon();
        latch_and_end(
            site.robot, {site.robot, vendor, "state_publisher"}, topic, "urdf", Fate::killed);
        site.robot.await_live_writers(topic, 0);
        Node rviz(site.robot, vendor, "rviz");
        const auto start = std::chrono::steady_clock::now();
        rviz.subscribe(topic);
        rviz.await_value(topic, "urdf");
        expect(std::chrono::steady_clock::now() - start >= 3s, "the subscriber is held for 3 s");
    });
}

TEST_CASE("crash cover ends at a reboot even if the runtime directory is on a disk", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        latch_and_end(site.robot, {site.robot, vendor, "planner"}, "/task", "go", Fate::killed);
        expect_late_subscribers(site.robot, {{"/task", {"go"}}});
        site.robot.world().stop_daemon();
        // A reboot changes the boot id. The test changes the recorded one instead.
        const std::filesystem::directory_iterator run(site.robot.world().directory() / "run");
        for (const auto& entry : std::vector(begin(run), end(run))) {
            if (entry.path().extension().string().starts_with(".boot-"))
                std::filesystem::rename(entry, entry.path().string() + "-earlier");
        }
        site.robot.start_daemon();
        expect_late_subscribers(site.robot, {{"/task", {}}});
    });
}

TEST_CASE("after a clean exit the message is withheld until the operator keeps it",
          "[cover][quick]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        latch_and_end(site.robot, {site.robot, vendor, "map_server"}, "/map", "floor", Fate::ended);
        expect_late_subscribers(site.robot, {{"/map", {}}});
        site.robot.world().kill_daemon();
        site.robot.start_daemon();
        expect_late_subscribers(site.robot, {{"/map", {}}});
        // Without an installed message definition, echo prints the payload in hexadecimal.
        const std::string echo = run_tool(site.robot.world(), {"echo", "/map"});
        expect(
            echo.find("floor") != std::string::npos || echo.find("666c6f6f72") != std::string::npos,
            "echo shows the message, but prints " + echo);
        site.robot.await_output({"status"}, "keep /map");
        site.robot.await_output({"keep", "/map"}, "1 message kept");
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
    });
}

TEST_CASE("a stopped publisher is not taken for crashed", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node server(site.robot, vendor, "map_server", {long_lease});
        server.latch("/map", "floor");
        site.robot.await_stored("/map", "floor");
        server.signal(SIGSTOP);
        Node rviz(site.robot, vendor, "rviz");
        site.robot.await_output({"explain", "/map"}, rviz.subscribe("/map"));
        watch(6s);
        rviz.expect_received("/map", {});
        server.signal(SIGCONT);
        rviz.await_value("/map", "floor");
        watch();
        rviz.expect_received("/map", {"floor"});
    });
}

TEST_CASE("a killed publisher with a liveliness lease or a deadline falls silent", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node watchdog(site.robot, vendor, "watchdog");
        watchdog.subscribe("/heartbeat", "liveliness=2000");
        Node driver(site.robot, vendor, "driver");
        driver.latch("/heartbeat", "ok", "liveliness=2000");
        driver.latch("/state", "ok", "deadline=2000");
        watchdog.await_value("/heartbeat", "ok");
        await([&] { return watchdog.alive_count("/heartbeat") > 0; }, "the publisher is alive");
        latch_and_end(site.robot, std::move(driver), "/model", "a1", Fate::killed);
        await([&] { return watchdog.alive_count("/heartbeat") == 0; }, "alive_count falls to 0");
        expect_late_subscribers(site.robot,
                                {{"/heartbeat", {}}, {"/state", {}}, {"/model", {"a1"}}});
        expect(watchdog.alive_count("/heartbeat") == 0, "alive_count stays 0");
    });
}

// `ros2 topic pub --once` publishes at its first match and exits.
Node start_waiting_tool(const Host& host, Vendor vendor) {
    Node tool(host, vendor, "_ros2cli_4711");
    host.await_output({"explain", "/task"}, tool.advertise("/task"));
    expect(!test::wait_until([&] { return tool.matched("/task") > 0; }, 3s),
           "the tool has no match before a subscriber starts");
    return tool;
}

void publish_once(Node& tool, const Node& subscriber) {
    tool.reach(subscriber, "/task");
    tool.publish("/task", "kitchen");
    subscriber.await_value("/task", "kitchen");
    tool.end(Fate::ended);
    watch();
}

TEST_CASE("a tool that waits for a subscriber does not count the daemon", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node tool = start_waiting_tool(site.robot, vendor);
        Node planner(site.robot, vendor, "planner");
        planner.subscribe("/task", "volatile depth=10");
        publish_once(tool, planner);
        planner.expect_received("/task", {"kitchen"});
    });
}

TEST_CASE("a tool is not matched even when a node publishes the same topic", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node mission(site.robot, vendor, "mission");
        mission.latch("/task", "dock");
        site.robot.await_stored("/task", "dock");
        Node tool = start_waiting_tool(site.robot, vendor);
        Node planner(site.robot, vendor, "planner");
        planner.subscribe("/task");
        planner.await_value("/task", "dock");
        publish_once(tool, planner);
        planner.expect_received("/task", {"dock", "kitchen"});
    });
}

TEST_CASE("topics that only resemble costmaps and clouds are covered", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        const std::map<std::string, Words> served{{"/map/pointcloud_map", {"value"}},
                                                  {"/costmap_filter_info", {"value"}},
                                                  {"/local_costmap/costmap", {}},
                                                  {"/rtabmap/cloud_map", {}}};
        Node server(site.robot, vendor, "server");
        for (const auto& [topic, values] : served)
            server.latch(topic, "value");
        for (const auto& [topic, values] : served) {
            if (!values.empty()) site.robot.await_stored(topic, "value");
        }
        server.end(Fate::killed);
        expect_late_subscribers(site.robot, served);
    });
}

TEST_CASE("the trace log shows the state changes of a delivery with their reasons", "[cover]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        latch_and_end(
            site.robot, {site.robot, vendor, "map_server"}, "/map", "floor", Fate::killed);
        Node rviz(site.robot, vendor, "rviz");
        const std::string reader = rviz.subscribe("/map");
        rviz.await_value("/map", "floor");
        const std::string change =
            fmt::format("reader={} topic=rt/map waiting -> deciding: ", reader);
        const auto line = site.robot.world().daemon().wait_line(change, longest_wait);
        expect(line && !line->ends_with(change), "a log line with " + change + "REASON");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::crash_cover_test
