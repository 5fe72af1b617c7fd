// A kept map is one value, and the good one survives.
#include "scenario.hpp"

#include "base/byte_strings.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace durability::interop::no_harm::kept_map_test {
namespace {

Host& keeping_robot(Site& site, std::string_view rule = "  - {topic: /map, storage: disk}\n") {
    site.robot.start_daemon(rule);
    return site.robot;
}

// The part of the text from `start` to the end of its line; empty if there is none.
std::string line_with(const std::string& text, const std::string& start) {
    const std::size_t at = text.find(start);
    return at == std::string::npos ? "" : text.substr(at, text.find('\n', at + 1) - at);
}

void expect_version(Host& robot, int number, const std::string& value) {
    robot.await_output({"history", "/map"}, "\n" + std::to_string(number) + " ");
    const std::string text =
        run_tool(robot.world(), {"echo", "/map", "--version", std::to_string(number), "--json"});
    const std::string hex = to_hex(bytes_of(value));
    expect((text.find(value) != std::string::npos || text.find(hex) != std::string::npos) &&
               std::ranges::count(text, '\n') == 1,
           "the version has only " + value + ", not " + text);
}

TEST_CASE("another node's map replaces that of an ended node", "[maps]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        Host& robot = keeping_robot(site);
        for (const std::string run : {"1", "2", "3"})
            latch_and_end(robot, Node(robot, vendor, "mapper_" + run), "/map", "map" + run, fate);
        expect_late_subscribers(robot, {{"/map", {"map3"}}});
        robot.await_output({"topics", "--json"}, R"("retained_samples":1,)");
        expect_version(robot, 1, "map1");
        expect_version(robot, 2, "map2");
    });
}

TEST_CASE("a live node's map outranks the newer one of an ended node", "[maps]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        Host& robot = keeping_robot(site);
        Node server(robot, vendor, "map_server");
        server.latch("/map", "site");
        robot.await_stored("/map", "site");
        latch_and_end(robot, Node(robot, vendor, "slam"), "/map", "sketch", fate);
        expect_late_subscribers(robot, {{"/map", {"site"}}}, "depth=10", "site");
        expect_version(robot, 1, "sketch");
        server.end(Fate::ended);
        expect_late_subscribers(robot, {{"/map", {"site"}}});
    });
}

TEST_CASE("a node whose crash is still unnoticed outranks no map", "[maps]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = keeping_robot(site);
        Node server(robot, vendor, "map_server");
        server.latch("/map", "old");
        robot.await_stored("/map", "old");
        Node slam(robot, vendor, "slam");
        slam.latch("/map", "new");
        robot.await_stored("/map", "new");
        server.end(Fate::killed);
        slam.end(Fate::ended);
        expect_late_subscribers(robot, {{"/map", {"new"}}});
    });
}

TEST_CASE("a respawn loop leaves the good map, and the wear warning names the node", "[maps]") {
    run_once([](Site& site) {
        Host& robot = keeping_robot(site, "  - {topic: /map, storage: disk, flush: 1h}\n");
        const auto run_slam = [&](const std::string& map) {
            latch_and_end(robot, Node(robot, Vendor::cyclone, "slam"), "/map", map, Fate::killed);
        };
        run_slam("good");
        watch(8s);
        int runs = 0;
        while (runs < 6)
            run_slam("empty" + std::to_string(++runs));
        robot.await_output({"history", "/map"}, "\n6 ");
        expect_version(robot, 1, "good");
        std::string overview;
        await(
            [&] {
                run_slam("empty" + std::to_string(++runs));
                overview = run_tool(robot.world(), {"status"});
                return overview.find("flash") != std::string::npos;
            },
            "a wear warning");
        expect(overview.find("/slam") != std::string::npos &&
                   overview.find("loop") != std::string::npos &&
                   overview.find("--flush") == std::string::npos,
               "the loop as its cause in " + overview);
    });
}

TEST_CASE("a map that shrinks to under half leaves a version", "[maps]") {
    run_once([](Site& site) {
        Host& robot = keeping_robot(site);
        Node slam(robot, Vendor::cyclone, "slam");
        slam.advertise("/map", "depth=5");
        const std::string pruned(60, 'p');
        for (const std::string& map : {std::string(100, 'w'), pruned, std::string("reset")}) {
            slam.publish("/map", map);
            robot.await_stored("/map", map);
        }
        robot.await_output({"history", "/map"}, "\n1 ");
        slam.end(Fate::ended);
        expect_late_subscribers(robot, {{"/map", {"reset"}}});
        robot.await_output({"rollback", "/map"}, "is back at version 1");
        expect_late_subscribers(robot, {{"/map", {pruned}}});
    });
}

TEST_CASE("a map keeps its date and node through two rollbacks", "[maps]") {
    run_once([](Site& site) {
        Host& robot = keeping_robot(site);
        for (const std::string map : {"good", "bad"})
            latch_and_end(robot, Node(robot, Vendor::cyclone, "slam"), "/map", map, Fate::ended);
        robot.await_live_writers("/map", 0);
        const auto roll_back = [&] {
            return line_with(run_tool(robot.world(), {"rollback", "/map"}), "(");
        };
        watch(1s);  // dates are shown in seconds
        const std::string origin = roll_back();
        expect(origin.starts_with("(/slam, "), "the node in " + origin);
        roll_back();
        const std::string again = roll_back();
        expect(again == origin, origin + ", not " + again);
    });
}

TEST_CASE("after a reboot, wait takes the hold upon itself", "[maps]") {
    run_once([](Site& site) {
        Host& robot = keeping_robot(site, "  - {topic: /map, storage: disk, hold: 6s}\n");
        latch_and_end(robot, Node(robot, Vendor::cyclone, "slam"), "/map", "kept", Fate::ended);
        robot.reboot();
        Node planner(robot, Vendor::cyclone, "planner");
        const auto start = std::chrono::steady_clock::now();
        run_tool(robot.world(), {"wait", "/map"});
        const auto waited = std::chrono::steady_clock::now();
        planner.subscribe("/map");
        planner.await_value("/map", "kept");
        expect(std::chrono::steady_clock::now() - waited < 6s, "no second hold");
        expect(waited - start >= 6s, "a publisher gets its time");
    });
}

TEST_CASE("a map that was rolled back is not held, in this boot or the next", "[maps]") {
    run_once([](Site& site) {
        Host& robot = keeping_robot(site, "  - {topic: /map, storage: disk, hold: 1h}\n");
        for (const std::string map : {"good", "bad"})
            latch_and_end(robot, Node(robot, Vendor::cyclone, "slam"), "/map", map, Fate::ended);
        robot.reboot();
        robot.await_output({"rollback", "/map", "1"}, "at version 1");
        expect_late_subscribers(robot, {{"/map", {"good"}}});
        robot.reboot();
        expect_late_subscribers(robot, {{"/map", {"good"}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::kept_map_test
