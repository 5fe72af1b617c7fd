// A good map that a new run of its stock publisher has replaced can be had back.
#include "commands.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::versions_test {
namespace {

using Catch::Contains;

// A run of the node /slam, which publishes the samples from `first` on.
std::unique_ptr<test::Process> slam(const World& robot, Vendor vendor, int first, int count = 1) {
    auto node = robot.publisher(vendor,
                                {"--topic",
                                 "rt/map",
                                 "--node",
                                 "slam",
                                 "--durability",
                                 "transient_local",
                                 "--history",
                                 "keep_last:1",
                                 "--count",
                                 std::to_string(count),
                                 "--start-seq",
                                 std::to_string(first)});
    REQUIRE(not_acknowledged(*node) == "");
    return node;
}

void check_late_readers_get(const World& robot, std::uint64_t number) {
    std::vector<std::unique_ptr<test::Process>> readers;
    readers.reserve(both_vendors.size());
    for (const Vendor vendor : both_vendors) {
        readers.push_back(robot.subscriber(vendor,
                                           {"--topic",
                                            "rt/map",
                                            "--durability",
                                            "transient_local",
                                            "--expect",
                                            "1",
                                            "--settle",
                                            "1"}));
    }
    for (const auto& reader : readers) {
        const Summary summary = summaries(*reader).at(0);
        CHECK(summary.valid == 1);
        CHECK(summary.lowest == number);
    }
}

void spoil_and_roll_back(Vendor vendor, Fate fate) {
    World robot("  - {topic: /map, storage: disk}\n");
    robot.start_daemon();
    meet(*slam(robot, vendor, 1, 5), fate);
    CHECK_THAT(output_of(tool_in(robot, {"history", "/map"})), !Contains("\n1 "));
    if (fate == Fate::killed) {
        robot.stop_daemon();
        robot.start_daemon();
    }
    const auto afresh = slam(robot, vendor, 50, 5);
    CHECK_THAT(run_tool_until(robot, {"history", "/map"}, {"\n1 "}),
               Contains("\n1 ") && !Contains("\n2 ") && Contains("/slam"));
    CHECK_THAT(output_of(tool_in(robot, {"rollback", "/map"}), 75),
               Contains("/slam") && Contains("nothing was changed"));
    meet(*afresh, Fate::ended);
    check_late_readers_get(robot, 54);

    CHECK_THAT(output_of(tool_in(robot, {"rollback", "/map"})), Contains("back at version 1"));
    check_late_readers_get(robot, 5);
    output_of(tool_in(robot, {"rollback", "/map"}));
    check_late_readers_get(robot, 54);
}

TEST_CASE("a map that Cyclone DDS has replaced after a crash is rolled back") {
    spoil_and_roll_back(Vendor::cyclone, Fate::killed);
}

TEST_CASE("a map that Fast DDS has replaced after a clean exit is rolled back") {
    spoil_and_roll_back(Vendor::fastdds, Fate::ended);
}

TEST_CASE("a restarted publisher with the same map makes no version") {
    World robot("  - {topic: /map, storage: disk}\n");
    robot.start_daemon();
    for (const int first : {1, 7, 7, 7, 7, 7})
        meet(*slam(robot, Vendor::cyclone, first), Fate::ended);
    CHECK_THAT(output_of(tool_in(robot, {"history", "/map"})),
               Contains("\n1 ") && !Contains("\n2 "));
}

}  // namespace
}  // namespace durability::interop::versions_test
