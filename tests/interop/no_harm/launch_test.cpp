// Crash cover belongs to a launch, and is invisible until it is needed.
#include "scenario.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::interop::no_harm::launch_test {
namespace {

// Longer than any wait of a scenario: no lease can be what ends a launch.
const Words& long_lease() {
    static const Words options{"lease=300000"};
    return options;
}

TEST_CASE("a closed terminal ends the cover of its launch, although a viewer stays",
          "[launch][quick]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        // Only the process groups tell the viewer from the launch.
        const Node viewer(site.robot, vendor, "rviz");
        Node planner(site.robot, vendor, "planner", long_lease());
        Node guard(site.robot, vendor, "guard", long_lease(), &planner);
        Node mount(site.robot, vendor, "mount", long_lease(), &planner);
        guard.latch("/enable", "true");
        mount.latch("/tf_static", "removed=1");
        site.robot.await_stored("/enable", "true");
        site.robot.await_stored("/tf_static", "removed");
        latch_and_end(site.robot,
                      {site.robot, vendor, "map_server", long_lease(), &planner},
                      "/map",
                      "old",
                      Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"old"}}});
        site.robot.world().stop_daemon();
        site.robot.start_daemon();
        guard.await_acknowledged("/enable");
        for (Node* node : {&planner, &guard, &mount})
            node->signal(SIGHUP);

        Node next(site.robot, vendor, "planner");
        for (const char* topic : {"/map", "/enable", "/tf_static"})
            next.subscribe(topic);
        watch();
        Node next_guard(site.robot, vendor, "guard", {}, &next);
        next_guard.latch("/enable", "false");
        next.await_value("/enable", "false");
        next.expect_received("/enable", {"false"});
        next.expect_received("/map", {});
        next.expect_received("/tf_static", {});
        site.robot.await_output({"explain", "/map"}, "withheld: its launch has ended");
        site.robot.await_output({"writers", "/map"}, "crashed");
    });
}

// Returns when the daemon has stored a map and a command of the node.
void latch_map_and_command(const Host& robot, Node& node, const std::string& value) {
    for (const char* topic : {"/map", "/enable"}) {
        node.latch(topic, value);
        robot.await_stored(topic, value);
    }
}

void crash_under_launcher(Site& site, Vendor vendor) {
    site.robot.start_daemon();
    for (const Fate fate : {Fate::ended, Fate::killed}) {
        const std::string value = fate == Fate::ended ? "first" : "second";
        Node launcher(site.robot, vendor, "launch_ros_4711", long_lease());
        launcher.subscribe("/slam/transition_event", "volatile");
        site.robot.await_output({"explain", "/slam/transition_event"}, "/launch_ros_4711");
        Node slam(site.robot, vendor, "slam", long_lease(), &launcher);
        latch_map_and_command(site.robot, slam, value);
        slam.end(Fate::killed);
        launcher.end(fate);
        expect_late_subscribers(
            site.robot, {{"/map", fate == Fate::ended ? Words{value} : Words{}}, {"/enable", {}}});
    }
}

TEST_CASE("a map outlasts a launcher that exits after its only child", "[launch]") {
    for_each_vendor(crash_under_launcher);
}

TEST_CASE("a map outlasts such a launcher also without /proc", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.hide_proc();
        crash_under_launcher(site, vendor);
    });
}

TEST_CASE("a closed session of separate programs leaves nothing for the next run", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node viewer(site.robot, vendor, "rviz");
        viewer.subscribe("/map");
        Node driver(site.robot, vendor, "driver", long_lease());
        driver.latch_acknowledged("/mode", "auto");
        Node slam(site.robot, vendor, "slam", long_lease());
        latch_map_and_command(site.robot, slam, "old");
        slam.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"old"}}, {"/enable", {"old"}}});
        driver.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {}}, {"/enable", {}}, {"/mode", {}}});
    });
}

TEST_CASE("without the socket table no old value follows that of a respawned node",
          "[launch][cpu:50]") {
    for_each_vendor_and_confinement([](Site& site, Vendor vendor, const Words& confined) {
        site.robot.hide_proc();
        site.robot.start_daemon();
        Node planner(site.robot, vendor, "planner", confined);
        latch_and_end(site.robot,
                      {site.robot, vendor, "slam", confined, &planner},
                      "/map",
                      "old",
                      Fate::killed);
        site.robot.await_live_writers("/map", 0);
        Node slam(site.robot, vendor, "slam", confined, &planner);
        slam.latch("/map", "new");
        planner.subscribe("/map");
        planner.await_value("/map", "new");
        site.robot.await_stored("/map", "new");
        watch();
        planner.expect_received("/map", {"new"});
        site.robot.await_output({"events", "--json"}, "NoSocketTable");
    });
}

TEST_CASE("keep --until-launch-ends serves after a clean exit while the launch runs", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        site.robot.await_output({"keep", "--until-launch-ends", "/mode"}, "will be kept");
        Node planner(site.robot, vendor, "planner");
        Node script(site.robot, vendor, "script", {}, &planner);
        script.latch("/other", "value");
        site.robot.await_stored("/other", "value");
        latch_and_end(site.robot, std::move(script), "/mode", "auto", Fate::ended);
        expect_late_subscribers(site.robot, {{"/mode", {"auto"}}, {"/other", {}}});
        site.robot.await_output({"keep", "--until-launch-ends", "/mode"},
                                "survives its node, until the launch ends; 1 message");
        site.robot.await_output({"explain", "/mode"}, "Only readers on this host");
        planner.end(Fate::ended);
        expect_late_subscribers(site.robot, {{"/mode", {}}});
        site.robot.await_output({"keep", "/mode"}, "its node and a reboot; 1 message");
        expect_late_subscribers(site.remote, {{"/mode", {"auto"}}});
    });
}

TEST_CASE("a subscriber sees the daemon's publisher only while that has a value", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        latch_and_end(site.robot, {site.robot, vendor, "panel"}, "/mode", "manual", Fate::ended);
        Node early(site.robot, vendor, "early");
        site.robot.await_output({"explain", "/mode"}, early.subscribe("/mode"));
        watch(1s);
        expect(early.publishers("/mode") == 0, "no publisher after a clean exit");
        Node sibling(site.robot, vendor, "sibling");
        latch_and_end(
            site.robot, {site.robot, vendor, "panel", {}, &sibling}, "/mode", "auto", Fate::killed);
        Node late(site.robot, vendor, "late");
        late.subscribe("/mode");
        late.await_value("/mode", "auto");
        await([&] { return late.publishers("/mode") == 1; }, "the daemon is the publisher");
        sibling.end(Fate::ended);
        await([&] { return late.publishers("/mode") == 0; }, "no publisher after the launch");
        late.expect_received("/mode", {"auto"});
    });
}

TEST_CASE("nodes in containers on a bridge are covered, for that bridge alone", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Host first("first", 3);
        const Host second("second", 4);
        site.robot.contain(first);
        site.robot.contain(second);
        site.robot.start_daemon();
        latch_and_end(site.robot, {first, vendor, "guard"}, "/enable", "true", Fate::killed);
        expect_late_subscribers(second, {{"/enable", {"true"}}});
        latch_and_end(site.robot, {first, vendor, "map_server"}, "/map", "floor", Fate::killed);
        Node confined(site.robot, vendor, "confined", {"localhost_only"});
        confined.subscribe("/map");
        Node laptop(site.remote, vendor, "rviz");
        laptop.subscribe("/map");
        watch(6s);
        confined.expect_received("/map", {});
        laptop.expect_received("/map", {});
        site.robot.await_output({"explain", "/map"}, "the daemon serves its samples");
    });
}

// Two containers start together, and the first is killed.
void restart_first_container(
    Host& robot, const Host& first, const Host& second, Vendor vendor, const Words& options) {
    robot.start_daemon();
    Node planner(first, vendor, "planner", options);
    const Node driver(second, vendor, "driver", options);
    Node server(first, vendor, "map_server", options, &planner);
    latch_named(robot, server, "/map", "old");
    server.end(Fate::killed);
    expect_late_subscribers(second, {{"/map", {"old"}}});
    planner.end(Fate::killed);
    expect_late_subscribers(first, {{"/map", {}}});
}

TEST_CASE("containers that start together on a bridge are separate launches", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Host first("first", 3);
        const Host second("second", 4);
        site.robot.contain(first);
        site.robot.contain(second);
        restart_first_container(site.robot, first, second, vendor, {});
    });
}

TEST_CASE("containers that start together on the host's network are so too", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        restart_first_container(site.robot, site.robot, site.robot, vendor, {"pid_namespace"});
    });
}

TEST_CASE("a daemon in the robot's launch covers a crash early in the second run", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        for (const std::string run : {"first", "second"}) {
            // The time for the last run's nodes to return, which is otherwise 30 s.
            site.robot.start_daemon("", "network_lease: 10min\n");
            Node planner(site.robot, vendor, "planner", long_lease());
            Node slam(site.robot, vendor, "slam", long_lease(), &planner);
            latch_named(site.robot, slam, "/map", run);
            if (run == "second") {
                slam.end(Fate::killed);
                expect_late_subscribers(site.robot, {{"/map", {run}}});
                site.robot.await_output({"explain", "/map"}, "the daemon serves its samples");
            }
            site.robot.world().stop_daemon();
        }
    });
}

TEST_CASE("a node does not wait for the acknowledgement of a stopped daemon", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon("", "network_lease: 10min\n");
        Node server(site.robot, vendor, "map_server");
        server.latch_acknowledged("/map", "first");
        site.robot.world().stop_daemon();
        await([&] { return server.matched("/map") == 0; }, "the daemon's reader is gone");
        server.publish("/map", "second");
        server.await_acknowledged("/map", 0);
        site.robot.start_daemon();
        site.robot.await_stored("/map", "second");
        server.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"second"}}});
    });
}

TEST_CASE("the daemon lets go of a stream until it is slow", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node controller(site.robot, vendor, "controller");
        controller.latch_acknowledged("/odom", "pose");
        const auto is_unmatched = [&] {
            controller.publish("/odom", "pose");
            return controller.matched("/odom") == 0;
        };
        await(is_unmatched, "the daemon's reader is gone");
        site.robot.await_output({"explain", "/odom"}, "does not record a stream");
        controller.publish("/odom", "parked");
        site.robot.await_stored("/odom", "parked");
        controller.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/odom", {"parked"}}});
    });
}

TEST_CASE("diagnostics warn of a crashed node's data", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon("", "diagnostics: true\n");
        Node monitor(site.remote, vendor, "monitor");
        monitor.subscribe("/diagnostics", "volatile depth=10");
        monitor.await_value("/diagnostics", "0 serving no crashed node's data");
        latch_and_end(site.robot, {site.robot, vendor, "slam"}, "/map", "floor", Fate::killed);
        const auto is_warning = [](const std::string& status) {
            return status.starts_with("1 serving /map of /slam, crashed ");
        };
        await([&] { return std::ranges::any_of(monitor.received("/diagnostics"), is_warning); },
              "a warning names the node");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::launch_test
