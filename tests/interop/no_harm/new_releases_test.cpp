// Nodes that behave as those of ROS 2 Jazzy and Lyrical do. tests/shims has the libraries for that.
#include "scenario.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

namespace durability::interop::no_harm::new_releases_test {
namespace {

std::string preload(const std::string& shim) {
    return "LD_PRELOAD=" + test::program_path("lib" + shim + ".so");
}

Words stored_topics(Host& host) {
    const auto reply = nlohmann::json::parse(run_tool(host.world(), {"topics", "--json"}));
    Words names;
    for (const auto& topic : reply.at("topics"))
        names.push_back(topic.at("topic"));
    return names;
}

// `setup` gives the daemon only loopback if the nodes keep to their host.
TEST_CASE("a confined node that ignores announcements on loopback is recorded, and stays confined",
          "[H3]") {
    const std::string network = GENERATE("", "network: { interfaces: [lo] }\n");
    CAPTURE(network);
    run_once([&](Site& site) {
        const Words confined{"localhost_range", preload("own_interface_only")};
        // The nodes lose the daemon within this lease, unless its later announcements reach them.
        site.robot.start_daemon(requested, network + "network_lease: 3s\n");
        Node server(site.robot, Vendor::cyclone, "map_server", confined);
        latch_named(site.robot, server, "/map", "attic");
        watch(5s);
        expect(server.matched("/map") == 1, "the daemon stays matched");
        server.end(Fate::killed);
        Node laptop(site.remote, Vendor::cyclone, "rviz");
        laptop.subscribe("/map");
        Node planner(site.robot, Vendor::cyclone, "planner", confined);
        planner.subscribe("/map");
        planner.await_value("/map", "attic");
        watch(2s);
        laptop.expect_received("/map", {});
    });
}

TEST_CASE("a Fast DDS node that is older than the daemon and answers by unicast has one topic") {
    run_once([](Site& site) {
        Node server(site.robot, Vendor::fastdds, "alarms", {preload("unicast_answers"), "lease=0"});
        server.latch("/alarms", "first");
        // Its announcements at the start are over, and the next one is more than 2 s away.
        watch(600ms);
        site.robot.start_daemon(requested_with("depth: 10"));
        site.robot.await_stored("/alarms", "first");
        server.publish("/alarms", "second");
        site.robot.await_stored("/alarms", "second");
        watch();
        server.publish("/alarms", "third");
        site.robot.await_stored("/alarms", "third");
        await([&] { return stored_topics(site.robot) == Words{"rt/alarms"}; }, "one topic is left");
        server.end(Fate::ended);
        watch(2s);
        expect_late_subscribers(site.remote, {{"/alarms", {"first", "second", "third"}}});
    });
}

// Needs Fast DDS 3.3 or later.
TEST_CASE("crash cover keeps the depth that a Fast DDS node announces", "[.announced_depth]") {
    run_once([](Site& site) {
        site.robot.start_daemon("");
        Node server(site.robot, Vendor::fastdds, "alarms");
        server.advertise("/alarms", "depth=10");
        Words values;
        for (int number = 1; number <= 12; ++number)
            server.publish("/alarms", values.emplace_back("alarm" + std::to_string(number)));
        site.robot.await_stored("/alarms", values.back());
        server.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/alarms", {values.begin() + 2, values.end()}}});
    });
}

TEST_CASE("what a node sends through a buffer channel follows the rule of the parent topic") {
    run_once([](Site& site) {
        site.robot.start_daemon("  - {topic: /enable, serve: never}\n");
        Node driver(site.robot, Vendor::fastdds, "driver");
        for (const std::string topic : {"/enable", "/cloud"}) {
            driver.advertise(topic);
            driver.latch(topic + "/_buf_cpu", "on");
        }
        site.robot.await_stored("/cloud", "on");
        expect(stored_topics(site.robot) == Words{"rt/cloud"}, "only /cloud is stored");
        driver.end(Fate::killed);
        expect_late_subscribers(site.robot,
                                {{"/cloud", {"on"}}, {"/enable", {}}, {"/enable/_buf_cpu", {}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::new_releases_test
