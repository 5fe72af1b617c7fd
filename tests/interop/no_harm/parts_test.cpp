// Topics of which each node latches its own part: keep --each-node, and tf_static.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::parts_test {
namespace {

constexpr std::string_view each_node = "  - {topic: /markers, each_node: true, hold: 10min}\n";

Node mark(const Site& site, Node node, const std::string& value) {
    latch_named(site.robot, node, "/markers", value);
    return node;
}

TEST_CASE("explain names --each-node, which serves the marker of one crashed node of five",
          "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon();
        robot.await_output({"keep", "/markers"}, "will be kept");
        const Words all{"m1", "m2", "m3", "m4", "m5"};
        std::vector<Node> nodes;
        nodes.reserve(all.size());
        for (const std::string& value : all)
            nodes.push_back(mark(site, {robot, vendor, "node_" + value}, value));
        expect(
            run_tool(robot.world(), {"explain", "/markers"}).find("each-node") == std::string::npos,
            "no advice while all nodes live");
        nodes.front().end(Fate::killed);
        robot.await_live_writers("/markers", 4);
        expect_late_subscribers(robot, {{"/markers", {"m2", "m3", "m4", "m5"}}}, "depth=10", "m5");
        robot.await_output({"explain", "/markers"}, "keep --each-node /markers");

        robot.await_output({"keep", "--each-node", "/markers"},
                           "5 messages kept now; each node has its own part");
        robot.await_output({"explain", "/markers"}, "the daemon serves its samples");
        expect_late_subscribers(robot, {{"/markers", all}});
        robot.world().kill_daemon();
        robot.world().start_daemon();
        expect_late_subscribers(robot, {{"/markers", all}});
    });
}

TEST_CASE("a restarted node replaces its own part before its old lease has expired", "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(each_node);
        mark(site, {site.remote, vendor, "lift"}, "lift").end(Fate::ended);
        mark(site, {site.remote, vendor, "door", {"lease=120000"}}, "open").end(Fate::killed);
        const Node door = mark(site, {site.remote, vendor, "door"}, "closed");
        expect_late_subscribers(site.robot, {{"/markers", {"lift", "closed"}}});
    });
}

TEST_CASE("a node replaces its part although its two runs overlap, and leaves a version",
          "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(each_node);
        mark(site, {robot, vendor, "lift"}, "lift").end(Fate::ended);
        Node old = mark(site, {robot, vendor, "door"}, "open");
        Node door = mark(site, {robot, vendor, "door"}, "closed");
        old.end(Fate::ended);
        await([&] { return kept_samples(robot.world(), "/markers") == 2; },
              "the old part is purged");
        expect_late_subscribers(robot, {{"/markers", {"lift", "closed"}}});
        door.end(Fate::ended);
        robot.await_live_writers("/markers", 0);
        run_tool(robot.world(), {"rollback", "/markers"});
        expect_late_subscribers(robot, {{"/markers", {"lift", "open"}}});
    });
}

TEST_CASE("after a reboot one node's new part does not end the hold of another's", "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(each_node);
        mark(site, {robot, vendor, "lift"}, "up").end(Fate::ended);
        mark(site, {robot, vendor, "door"}, "open").end(Fate::ended);
        robot.reboot();
        Node viewer(robot, vendor, "viewer");
        viewer.subscribe("/markers");
        const Node door = mark(site, {robot, vendor, "door"}, "closed");
        viewer.await_value("/markers", "closed");
        watch();
        viewer.expect_received("/markers", {"closed"});
        robot.world().configure("  - {topic: /markers, each_node: true, hold: 1s}\n", "");
        run_tool(robot.world(), {"reload"});
        viewer.await_value("/markers", "up");
        viewer.expect_received("/markers", {"closed", "up"});
    });
}

TEST_CASE("an import restores the parts of all nodes but the live ones", "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(each_node);
        Node lift = mark(site, {robot, vendor, "lift"}, "up");
        Node door = mark(site, {robot, vendor, "door"}, "open");
        const std::string file = (robot.world().directory() / "markers.mcap").string();
        robot.await_output({"export", file}, "/markers");
        lift.publish("/markers", "down");
        door.publish("/markers", "closed");
        for (const char* value : {"down", "closed"})
            robot.await_stored("/markers", value);
        lift.end(Fate::ended);
        robot.await_live_writers("/markers", 1);
        robot.await_output({"import", file}, "/markers");
        expect_late_subscribers(robot, {{"/markers", {"up", "closed"}}});
    });
}

TEST_CASE("crash cover with each_node serves a part beside a live node's", "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon("  - {topic: /markers, after: crash, each_node: true}\n");
        Node lift = mark(site, {robot, vendor, "lift"}, "up");
        const Node door = mark(site, {robot, vendor, "door", {}, &lift}, "open");
        lift.end(Fate::killed);
        expect_late_subscribers(robot, {{"/markers", {"up", "open"}}});
    });
}

TEST_CASE("keep --each-node lasts until forget, and yields to an operator's rule", "[parts]") {
    run_once([](Site& site) {
        site.robot.start_daemon("  - {topic: /doors}\n");
        const auto says = [&](const Words& command, const char* text) {
            return run_tool(site.robot.world(), command).find(text) != std::string::npos;
        };
        expect(says({"keep", "--each-node", "/doors"}, "write each_node: true there"),
               "the rule is named");
        expect(says({"keep", "--each-node", "/lifts"}, "its own part"), "the flag takes effect");
        expect(says({"keep", "--until-reboot", "/lifts"}, "its own part"), "the flag stays");
        expect(says({"forget", "/lifts"}, "only a crash"), "crash cover applies again");
        expect(!says({"keep", "/lifts"}, "its own part"), "the flag is gone");
    });
}

void two_broadcasters(std::string_view rules) {
    run_once([&](Site& site) {
        Host& robot = site.robot;
        robot.start_daemon(rules);
        Node companion(robot, Vendor::cyclone, "companion");
        companion.latch_acknowledged("/mode", "auto");
        std::array nodes{Node(robot, Vendor::cyclone, "head"),
                         Node(robot, Vendor::fastdds, "base")};
        nodes[0].latch_acknowledged("/tf_static", "camera=1");
        nodes[1].latch_acknowledged("/tf_static", "laser=2");
        const Words frames{"camera=1", "laser=2"};
        expect_late_subscribers(robot, {{"/tf_static", frames}});
        for (Node& node : nodes)
            node.end(Fate::killed);
        // A newer message without a transform must not make the topic one value.
        Node empty(robot, Vendor::cyclone, "empty");
        empty.latch_acknowledged("/tf_static", "");
        expect_late_subscribers(robot, {{"/tf_static", frames}});
        robot.world().kill_daemon();
        robot.world().start_daemon();
        expect_late_subscribers(robot, {{"/tf_static", frames}});
    });
}

TEST_CASE("two broadcasters that live and crash together are both served: covered",
          "[parts][cpu:5]") {
    two_broadcasters("");
}

TEST_CASE("two broadcasters that live and crash together are both served: requested",
          "[parts][cpu:5]") {
    two_broadcasters(requested);
}

}  // namespace
}  // namespace durability::interop::no_harm::parts_test
