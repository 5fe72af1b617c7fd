// A node can end before its graph message arrives, so that the daemon never learns its name.
#include "scenario.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::no_harm::nameless_test {
namespace {

// Returns the writer's GUID.
std::string latch_nameless(
    Host& host, Vendor vendor, const std::string& topic, const std::string& value, Fate fate) {
    Node node(host, vendor, "brief", {"nameless"});
    std::string writer = node.latch(topic, value);
    host.await_stored(topic, value);
    node.end(fate);
    host.await_live_writers(topic, 0);
    expect(run_tool(host.world(), {"writers", topic}).find("/brief") == std::string::npos,
           "a writer without a node name");
    return writer;
}

TEST_CASE("a nameless node may be a tool, and has no crash cover", "[nameless]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        Node node(site.robot, vendor, "brief", {"nameless"});
        node.latch("/task", "go");
        site.robot.await_output({"explain", "/task"}, "has not named its node yet");
        expect(node.matched("/task") == 0, "no subscription of the daemon");
        node.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/task", {}}});
    });
}

TEST_CASE("the kept map of a nameless node is served, and then replaced", "[nameless]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon("  - {topic: /map, storage: disk}\n");
        latch_nameless(site.robot, vendor, "/map", "old", fate);
        expect_late_subscribers(site.robot, {{"/map", {"old"}}});
        latch_and_end(site.robot, {site.robot, vendor, "brief"}, "/map", "new", fate);
        expect_late_subscribers(site.robot, {{"/map", {"new"}}});
    });
}

TEST_CASE("the part of a nameless node stays until it is purged", "[nameless]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon("  - {topic: /markers, each_node: true}\n");
        const std::string writer = latch_nameless(robot, vendor, "/markers", "up", Fate::ended);
        latch_and_end(robot, {robot, vendor, "door"}, "/markers", "open", Fate::ended);
        expect_late_subscribers(robot, {{"/markers", {"up", "open"}}});
        run_tool(robot.world(), {"purge", "/markers", "--writer", writer, "--yes"});
        expect_late_subscribers(robot, {{"/markers", {"open"}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::nameless_test
