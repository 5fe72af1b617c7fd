// A node replaces its own kept value, also when it has another address at each run.
#include "scenario.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::no_harm::new_address_test {
namespace {

TEST_CASE("a map server in a container with a new address at each run leaves only its last map") {
    for_each_vendor([](Site& site, Vendor vendor) {
        // The container has an address on the robot's network, as with macvlan.
        site.robot.start_daemon("", "trusted_hosts: [192.0.2.0/24]\n");
        site.robot.await_output({"keep", "/map"}, "will be kept");
        for (const int run : {1, 2, 3}) {
            site.remote.renumber(10 + run);
            const std::string map = "map_" + std::to_string(run);
            latch_and_end(
                site.robot, {site.remote, vendor, "map_server"}, "/map", map, Fate::ended);
            site.robot.await_live_writers("/map", 0);
        }
        expect_late_subscribers(site.robot, {{"/map", {"map_3"}}});
    });
}

TEST_CASE("a map server in a new container on the robot's bridge replaces the map") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        site.robot.await_output({"keep", "/map"}, "will be kept");
        latch_and_end(site.robot, {site.robot, vendor, "slam"}, "/map", "first", Fate::ended);
        const Host container("container", 10);
        site.robot.contain(container);
        latch_and_end(site.robot, {container, vendor, "map_server"}, "/map", "second", Fate::ended);
        site.robot.await_live_writers("/map", 0);
        // A Cyclone DDS node uses only the cable, and so could not have met the container.
        Node planner(site.robot, Vendor::fastdds, "planner");
        planner.subscribe("/map");
        planner.await_value("/map", "second");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::new_address_test
