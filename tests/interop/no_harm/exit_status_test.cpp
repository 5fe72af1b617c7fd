// Whether a node has failed or was stopped: by its exit status, and on a kernel that gives none.
#include "scenario.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <csignal>
#include <sstream>

#include <sys/utsname.h>

namespace durability::interop::no_harm::exit_status_test {
namespace {

bool has_exit_status() {
    ::utsname system{};
    ::uname(&system);
    std::istringstream release(static_cast<const char*>(system.release));
    std::pair<int, int> version;
    char dot = 0;
    release >> version.first >> dot >> version.second;
    return version >= std::pair(6, 15);
}

TEST_CASE("a node that shuts DDS down and exits with an error is covered", "[launch]") {
    if (!has_exit_status()) return test::skip_test("the exit status needs Linux 6.15");
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon("", "diagnostics: true\n");
        Node monitor(site.remote, vendor, "monitor");
        monitor.subscribe("/diagnostics", "volatile depth=10");
        Node mapper(site.robot, vendor, "mapper");
        latch_named(site.robot, mapper, "/map", "floor");
        site.robot.world().kill_daemon();
        site.robot.start_daemon("", "diagnostics: true\n");
        mapper.publish("/map", "newer");
        site.robot.await_stored("/map", "newer");
        mapper.exit(1);
        expect_late_subscribers(site.robot, {{"/map", {"newer"}}});
        site.robot.await_output({}, "/mapper failed with status 1 at ");
        const auto is_warning = [](const std::string& status) {
            return status.starts_with("1 serving /map of /mapper, failed with status 1 at ");
        };
        await([&] { return std::ranges::any_of(monitor.received("/diagnostics"), is_warning); },
              "a warning gives the reason");
        site.robot.world().kill_daemon();
        site.robot.start_daemon();
        expect_late_subscribers(site.robot, {{"/map", {"newer"}}});
    });
}

TEST_CASE("a node that a stop signal has killed is not covered", "[launch]") {
    if (!has_exit_status()) return test::skip_test("the exit status needs Linux 6.15");
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        std::map<std::string, Words> nothing;
        for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) {
            const std::string topic = fmt::format("/r{}/map", number);
            Node server(site.robot, vendor, fmt::format("server_{}", number));
            latch_named(site.robot, server, topic, "old");
            server.raise(number);
            server.await_end();
            nothing[topic] = {};
        }
        expect_late_subscribers(site.robot, nothing);
        site.robot.await_output({"explain", "/r15/map"}, "/server_15 was stopped by SIGTERM");
    });
}

TEST_CASE("a launch that is stopped leaves nothing, although one node exits with 1", "[launch]") {
    const bool is_old_kernel = GENERATE(false, true);
    for_each_vendor([&](Site& site, Vendor vendor) {
        if (is_old_kernel) site.robot.hide_exit_status();
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node driver(site.robot, vendor, "driver");
        Node script(site.robot, vendor, "script", {}, &driver);
        latch_named(site.robot, driver, "/r1/map", "old");
        latch_named(site.robot, script, "/map", "old");
        driver.exit(0);
        script.exit(1);
        expect_late_subscribers(site.robot, {{"/map", {}}, {"/r1/map", {}}});
    });
}

TEST_CASE("a launcher that goes first means a stop, and one that follows a crash", "[launch]") {
    const bool is_old_kernel = GENERATE(false, true);
    for_each_vendor([&](Site& site, Vendor vendor) {
        if (is_old_kernel) site.robot.hide_exit_status();
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node stopped(site.robot, vendor, "state_publisher", {"launcher"});
        latch_named(site.robot, stopped, "/robot_description", "old");
        stopped.signal(SIGTERM);
        watch(100ms);
        stopped.raise(SIGPIPE);
        stopped.await_end();
        expect_late_subscribers(site.robot, {{"/robot_description", {}}});
        site.robot.await_output({"explain", "/robot_description"}, "its publisher was stopped");

        Node crashed(site.robot, vendor, "slam", {"launcher"});
        latch_named(site.robot, crashed, "/map", "floor");
        crashed.raise(SIGKILL);
        crashed.await_end();
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
    });
}

TEST_CASE("without an exit status a description is covered while its launch runs on", "[launch]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.hide_exit_status();
        site.robot.start_daemon();
        Node planner(site.robot, vendor, "planner");
        latch_named(site.robot, planner, "/r1/map", "withdrawn");
        planner.withdraw("/r1/map");
        Node mapper(site.robot, vendor, "mapper", {}, &planner);
        latch_named(site.robot, mapper, "/mode", "auto");
        latch_named(site.robot, mapper, "/map", "floor");
        mapper.exit(1);
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}, {"/mode", {}}, {"/r1/map", {}}});
        site.robot.await_output({}, "/mapper ended with an unknown status");
        planner.exit(0);
        expect_late_subscribers(site.robot, {{"/map", {}}});
    });
}

TEST_CASE("SLAM is covered when it crashes soon after a child has saved its map", "[launch]") {
    const auto [child, pause] =
        GENERATE(table<std::string, std::chrono::seconds>({{"map_saver", 0s}, {"helper", 7s}}));
    for_each_vendor([child = child, pause = pause](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        site.robot.start_daemon();
        Node slam(site.robot, vendor, "slam");
        latch_named(site.robot, slam, "/map", "floor");
        Node saver(site.robot, vendor, child, {}, &slam);
        saver.subscribe("/map");
        site.robot.await_output({"explain", "/map"}, "/" + child);
        saver.await_value("/map", "floor");
        saver.exit(0);
        watch(pause);
        slam.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::exit_status_test
