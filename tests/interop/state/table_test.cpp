// Keyed tables: what a full one evicts, and `keep` before the first writer.
#include "steps.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::state::table_test {
namespace {

TEST_CASE("five alive keys outlast any number of disposed ones, and nothing is reported as lost",
          "[cpu:50]") {
    const bool unregisters = GENERATE(false, true);
    CAPTURE(unregisters);
    World world;
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::cyclone,
                Words{"--topic", "alarms", "--type", "keyed", "--durability", "persistent"} +
                    Words{"--size", "8", "--ops", "w1 w2 w3 w4 w5"});
    std::string ops;
    for (int key = 10; key < 10 + (unregisters ? 5'100 : 10'100); ++key)
        ops += fmt::format("w{0} d{0} {1}*u{0} ", key, unregisters ? 1 : 0);
    operate(*writer, ops);
    const std::uint64_t kept = kept_samples(world, "alarms");
    CHECK_THAT(run_tool(world, {"topics"}), !Catch::Contains("incomplete"));
    world.kill_daemon();
    meet(*writer, Fate::killed);
    world.start_daemon();
    CHECK(kept_samples(world, "alarms") == kept);
    const Peer reader = join(world, Vendor::cyclone, "alarms", {"--type", "keyed"});
    CHECK(leave_when_served(world, *reader, "alarms").table.substr(0, 20) ==
          "1=1 2=2 3=3 4=4 5=5 ");
}

TEST_CASE("keep before the first writer covers the DDS and the ROS 2 topic, and so does forget") {
    const std::string operand = GENERATE("Settings", "Set*");
    World world;
    const std::filesystem::path rules = world.directory() / "conf.d";
    std::filesystem::create_directory(rules);
    world.start_daemon();
    const std::string kept = run_tool(world, {"keep", operand});
    REQUIRE_THAT(kept,
                 Catch::StartsWith(operand + " will be kept") &&
                     Catch::Contains("\n/" + operand + " will be kept"));
    for (const std::string topic : {"Settings", "rt/Settings"}) {
        const Words table{"--topic", topic, "--type", "keyed", "--durability", "transient_local"};
        meet(*publish(world, Vendor::fastdds, table + Words{"--ops", "w1"}), Fate::ended);
        check_output(world, {"explain", topic}, {"kept (disk)"});
        await_value(*join(world, Vendor::cyclone, topic, {"--type", "keyed"}), 1, 1);
    }
    run_tool(world, {"keep", "--flush", "7s", operand});
    for (const std::string topic : {"Settings", "/Settings"})
        check_output(world, {"show", topic}, {"flush", "7s"});
    INFO(run_tool(world, {"forget", operand}));
    CHECK(std::filesystem::is_empty(rules));
}

}  // namespace
}  // namespace durability::interop::state::table_test
