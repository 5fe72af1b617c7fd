// What subscribers see of a flush interval, and of damage to the store's records.
#include "scenario.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>

#include <fstream>

namespace durability::interop::no_harm::store_trouble_test {
namespace {

// Takes what is in memory. The page cache stays; ../power_cut has the real thing.
void cut_power(Host& host) {
    World& world = host.world();
    world.kill_daemon();
    std::filesystem::remove_all(world.directory() / "run");
    std::filesystem::create_directory(world.directory() / "run");
    world.start_daemon();
}

// The samples in the store's directory on disk, with their payloads in hexadecimal.
std::string on_disk(Host& host, const std::string& topic) {
    const std::string store = host.world().state_directory();
    const auto dump =
        host.launch({test::program_path("durabilityctl"), "dump", topic, "--state-dir", store});
    expect(dump->wait(longest_wait).has_value(), "dump ends");
    return dump->output();
}

TEST_CASE("with keep --flush the newest value survives its publisher and the daemon",
          "[flush][quick]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon();
        site.robot.await_output({"keep", "--flush", "1h", "/map"}, "loses at most its last 1h");
        Node slam(site.robot, vendor, "slam");
        slam.latch_acknowledged("/map", "first");
        site.robot.await_stored("/map", "first");
        slam.publish("/map", "second");
        site.robot.await_stored("/map", "second");
        site.robot.await_output({"status", "--wide"}, "a day, at most every 1h");
        expect(on_disk(site.robot, "rt/map").find("6669727374") != std::string::npos,
               "the disk has the first map");
        site.robot.world().kill_daemon();
        slam.end(Fate::killed);
        site.robot.world().start_daemon();
        expect_late_subscribers(site.robot, {{"/map", {"second"}}});
    });
}

TEST_CASE("with keep --flush the end of the publisher takes its value to the disk", "[flush]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        site.robot.start_daemon();
        site.robot.await_output({"keep", "--flush", "1h", "/map"}, "loses at most its last 1h");
        Node slam(site.robot, vendor, "slam");
        slam.latch("/map", "first");
        site.robot.await_stored("/map", "first");
        slam.publish("/map", "last");
        site.robot.await_stored("/map", "last");
        slam.end(fate);
        await([&] { return on_disk(site.robot, "rt/map").find("6c617374") != std::string::npos; },
              "the disk has the last map");
        cut_power(site.robot);
        expect_late_subscribers(site.robot, {{"/map", {"last"}}});
    });
}

TEST_CASE("damaged records cost no node its message", "[records]") {
    run_once([](Site& site) {
        Host& robot = site.robot;
        robot.start_daemon("  - {topic: /zones, storage: disk}\n");
        latch_and_end(robot, {robot, Vendor::cyclone, "left"}, "/zones", "west", Fate::ended);
        latch_and_end(robot, {robot, Vendor::fastdds, "right"}, "/zones", "east", Fate::ended);
        robot.world().stop_daemon();
        const auto records = robot.world().state_directory() /
                             std::to_string(robot.world().domain()) / "records.log";
        std::fstream file(records, std::ios::in | std::ios::out | std::ios::binary);
        constexpr int in_first_record = 88;
        const auto flipped = static_cast<char>(file.seekg(in_first_record).get() ^ 1);
        expect(file.seekp(in_first_record).put(flipped).flush().good(), "a flipped bit");

        for (const std::string node : {"third", "fourth"}) {
            robot.world().start_daemon();
            expect(robot.world().daemon().output().find("CorruptLog") != std::string::npos,
                   "an event");
            latch_and_end(robot, {robot, Vendor::cyclone, node}, "/zones", node, Fate::ended);
            watch(1s);
            robot.await_stored("/zones", "west");
            robot.await_stored("/zones", "east");
            robot.world().stop_daemon();
            // No record is left this time.
            std::filesystem::resize_file(records, 10);
        }
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::store_trouble_test
