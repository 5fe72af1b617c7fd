// After a crash under the packaged rules: what the operator is told, and what its commands do.
#include "console.hpp"

#include "wire/occupancy_grid.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>

namespace durability::interop::no_harm::rescue_test {
namespace {

// Longer than any wait: the lease cannot be what reveals a crash.
constexpr const char* long_lease = "lease=300000";

std::unique_ptr<test::Process> start_slam(const Console& console,
                                          const std::string& node,
                                          std::uint32_t side) {
    Buffer message = wire::encode_grid_front({"map", 0.05F, side, side}, side * side, {});
    message.resize(message.size() + side * side, 100);
    const std::string file = console.host().world().directory() / "map.cdr";
    std::ofstream(file, std::ios::binary) << std::string(message.begin(), message.end());
    auto slam = console.host().publisher(Vendor::fastdds,
                                         {"--topic",
                                          "rt/map",
                                          "--type-name",
                                          std::string(wire::occupancy_grid_type),
                                          "--durability",
                                          "transient_local",
                                          "--history",
                                          "keep_last:1",
                                          "--count",
                                          "1",
                                          "--payload",
                                          file,
                                          "--node",
                                          node});
    console.await_text("durabilityctl export --map now --force",
                       fmt::format("({0} x {0} cells)", side));
    return slam;
}

TEST_CASE("the overview and the page begin with the crash, and suggest keeping only maps",
          "[rescue]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Console console(site.robot);
        Node slam(site.robot, vendor, "slam", {long_lease});
        const Node planner(site.robot, vendor, "planner", {long_lease}, &slam);
        slam.latch_acknowledged("/emergency_stop", "off");
        expect_text(console.await_text("durabilityctl", "only a node crash"), "keep", false);
        slam.latch_acknowledged("/map", "floor");
        slam.end(Fate::killed);

        const std::string overview = console.await_text("durabilityctl", "is served in its place");
        expect(overview.starts_with("/slam crashed "), "the crash comes first: " + overview);
        expect_text(overview, "keep /emergency_stop", false);
        expect_text(overview, " ok ", false);
        const std::string page = console.page("/api/overview");
        expect_text(page, R"("rescues":[{"node":"/slam","headline":"/slam crashed )");
        expect_text(page, R"("robot":"robot")");
        console.follow("To save it");
        console.follow("/emergency_stop (");
        expect_late_subscribers(site.robot, {{"/map", {"floor"}}, {"/emergency_stop", {}}});
        expect_text(console.type("durabilityctl"), "1 survives a reboot");
        console.follow("To drop it");
        expect_text(console.type("durabilityctl"), "crashed", false);
    });
}

TEST_CASE("explain lists the members of a launch", "[rescue]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        Node slam(site.robot, Vendor::cyclone, "slam", {long_lease});
        const Node planner(site.robot, Vendor::cyclone, "planner", {long_lease}, &slam);
        const Node rviz(site.robot, Vendor::cyclone, "rviz", {long_lease});
        slam.latch_acknowledged("/map", "floor");
        console.await_text("durabilityctl explain /map", "Members: /planner, /slam Writers");
        slam.end(Fate::killed);
        console.await_text("durabilityctl explain /map", "Members: /planner, /slam (ended)");
    });
}

TEST_CASE("a crashed map is a version after the respawn, and keep saves it", "[rescue]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        meet(*start_slam(console, "slam", 80), Fate::killed);
        const auto respawned = start_slam(console, "slam", 4);
        console.await_text("durabilityctl history /map", "its node crashed, until the reboot");
        console.restart_after("test -z \"$(find state -name '*.version')\"");
        expect_text(console.follow("To export it"), "(80 x 80 cells)");
        expect_text(console.run("durabilityctl pin /map 1").output, "durabilityctl keep");
        expect_text(console.follow("To save it"), "1 version");
        meet(*respawned, Fate::ended);
        site.robot.reboot();
        console.follow("To serve it");
        expect_text(console.type("durabilityctl export --map back"), "(80 x 80 cells)");
        expect_text(console.type("durabilityctl"), "crashed", false);
    });
}

TEST_CASE("the maps of nodes with changing names are versions until the reboot", "[rescue]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        for (const std::uint32_t side : {80U, 8U, 4U})
            meet(*start_slam(console, fmt::format("mapper_{}", side), side), Fate::killed);
        console.await_text("durabilityctl history /map", "/mapper_8 1 ");
        console.await_text("durabilityctl topics --json", R"("retained_samples":1,)");
        expect_text(console.follow("/mapper_80 crashed"), "(80 x 80 cells)");
        console.type(
            commands_in(console.run("durabilityctl | grep -A9 '^/mapper_80' | grep purge").output)
                .at(0));
        const std::string history = console.type("durabilityctl history /map");
        expect_text(history, "/mapper_80", false);
        expect_text(history, "/mapper_8 ");
        site.robot.reboot();
        expect_text(console.run("durabilityctl history /map").output, "mapper", false);
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::rescue_test
