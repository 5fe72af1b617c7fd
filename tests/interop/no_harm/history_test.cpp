// A node's restart does not erase a history.
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>

namespace durability::interop::no_harm::history_test {
namespace {

std::string alarms_rule(std::string_view contract) {
    return fmt::format("  - {{ topic: /alarms, contract: {{ {} }} }}\n", contract);
}

Words alarms(int first, int last) {
    Words values;
    for (int number = first; number <= last; ++number)
        values.push_back(fmt::format("alarm{}", number));
    return values;
}

// One run of a node, which publishes the values and ends.
void run_node(const Host& host, Node node, const Words& values, Fate fate = Fate::ended) {
    node.advertise("/alarms");
    for (const std::string& value : values) {
        node.publish("/alarms", value);
        host.await_stored("/alarms", value);
    }
    node.end(fate);
    host.await_live_writers("/alarms", 0);
}

void expect_alarms(Host& host, const Words& values) {
    const std::uint64_t kept = kept_samples(host.world(), "/alarms");
    expect(kept == values.size(), fmt::format("{} alarms are kept, not {}", values.size(), kept));
    expect_late_subscribers(host, {{"/alarms", values}}, "depth=100");
}

TEST_CASE("the manual's rule for /alarms keeps them across a restart of the node",
          "[history][quick]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        Host& robot = site.robot;
        robot.start_daemon(alarms_rule("depth: 100, max_age: 7d"));
        run_node(robot, {robot, vendor, "monitor"}, alarms(1, 20), fate);
        run_node(robot, {robot, vendor, "monitor"}, alarms(21, 21));
        expect_alarms(robot, alarms(1, 21));
    });
}

TEST_CASE("the depth that keep takes over counts across restarts and reboots", "[history]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        std::ofstream(robot.world().directory() / "conf.d/site.yaml") << "topics:\n"
                                                                      << requested_with("depth: 5");
        robot.start_daemon();
        robot.await_output({"keep", "/alarms"}, "will be kept");
        for (const int first : {1, 3, 5, 7}) {
            if (first == 5) robot.reboot();
            run_node(robot, {robot, vendor, "monitor"}, alarms(first, first + 1));
        }
        expect_alarms(robot, alarms(4, 8));
    });
}

// Both subscribers share the sequence numbers, of which a GAP has skipped some for the first.
TEST_CASE("a deeper subscriber gets the alarms that its process was spared before", "[history]") {
    run_once([](Site& site) {
        Host& robot = site.robot;
        robot.start_daemon(alarms_rule("depth: 100"));
        run_node(robot, {robot, Vendor::cyclone, "early"}, alarms(1, 2));
        Node live(robot, Vendor::cyclone, "live");
        live.latch("/alarms", "alarm3");
        robot.await_stored("/alarms", "alarm3");
        Node late(robot, Vendor::cyclone, "late");
        late.latch("/alarms", "alarm4");
        robot.await_stored("/alarms", "alarm4");
        late.end(Fate::ended);
        robot.await_live_writers("/alarms", 1);

        Node viewer(robot, Vendor::cyclone, "viewer");
        viewer.subscribe("/alarms", "depth=1");
        viewer.await_value("/alarms", "alarm4");
        expect(!viewer.has("/alarms", "alarm2"), "a subscriber of depth 1 gets no outdated alarm");
        viewer.subscribe("/alarms", "depth=100");
        viewer.await_value("/alarms", "alarm1");
        viewer.await_value("/alarms", "alarm2");
        await([&] { return viewer.received("/alarms").back() == "alarm4"; },
              "the newest alarm comes last");
    });
}

TEST_CASE("a restart replaces a log while its rule names scope node", "[history]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(alarms_rule("history: keep_all, scope: node"));
        run_node(robot, {robot, vendor, "monitor"}, alarms(1, 2));
        run_node(robot, {robot, vendor, "monitor"}, alarms(3, 4));
        await([&] { return kept_samples(robot.world(), "/alarms") == 2; },
              "the first run is purged");
        robot.world().configure(alarms_rule("history: keep_all"), "");
        run_tool(robot.world(), {"reload"});
        run_node(robot, {robot, vendor, "monitor"}, alarms(5, 5));
        expect_alarms(robot, alarms(3, 5));
    });
}

TEST_CASE("a history that was counted for each node becomes a version before it is trimmed",
          "[history]") {
    run_once([](Site& site) {
        Host& robot = site.robot;
        robot.start_daemon(alarms_rule("depth: 3, scope: node"));
        run_node(robot, {robot, Vendor::cyclone, "left"}, alarms(1, 2));
        run_node(robot, {robot, Vendor::cyclone, "right"}, alarms(3, 4));
        robot.world().stop_daemon();
        robot.start_daemon(alarms_rule("depth: 3"));
        expect_alarms(robot, alarms(2, 4));
        robot.await_output({"history", "/alarms", "--json"}, "\"samples\":4");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::history_test
