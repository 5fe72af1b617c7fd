// A node replaces its own kept value, also when it has another address at each run.
#include "scenario.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::no_harm::new_address_test {
namespace {

TEST_CASE("a map server in a container with a new address at each run leaves only its last map") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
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

}  // namespace
}  // namespace durability::interop::no_harm::new_address_test
