// Under a KEEP_LAST contract a late reader ends with the newest value, whoever wrote it.
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <csignal>

namespace durability::interop::state::newest_value_test {
namespace {

TEST_CASE("a rule that is deeper than a live writer gives the history, and the newest value last") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    World world("  - {topic: level, serve: transient_local, contract: {depth: 5}}\n");
    world.start_daemon();
    const Words latched{"--durability", "transient_local", "--history", "keep_last:1"};
    const Peer writer = publish(world, vendor, latched + Words{"--topic", "level", "--ops", "w0"});
    for (int value = 2; value <= 6; ++value)
        operate(*writer, "w0");
    REQUIRE(test::wait_until([&] { return kept_samples(world, "level") == 5; }, patience));

    for (const Vendor reads : both_vendors) {
        // The harder order: the live writer reaches the reader before the daemon does.
        world.daemon().kill(SIGSTOP);
        const Peer reader = join(world, reads, "level", {"--history", "keep_last:10"});
        await_value(*reader, 0, 6);
        world.daemon().kill(SIGCONT);
        const Values values = leave_when_served(world, *reader, "level").values.at(0);
        CAPTURE(name(vendor), name(reads), values);
        CHECK(values == Values{6, 2, 3, 4, 5, 6});
    }
    const Peer last_only = join(world, Vendor::cyclone, "level", {"--history", "keep_last:1"});
    await_value(*last_only, 0, 6);
    CHECK(leave_when_served(world, *last_only, "level").values.at(0) == Values{6});
    world.stop_daemon();
}

TEST_CASE("a reader that met a writer while the daemon was down ends with the newest value") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    World world(
        "  - {topic: level, serve: transient_local, storage: disk, contract: {depth: 5}}\n");
    world.start_daemon();
    const Words latched{"--durability", "transient_local", "--history", "keep_last:1"};
    const Peer writer = publish(
        world, vendor, latched + Words{"--topic", "level", "--autodispose", "no", "--ops", "w0"});
    for (int value = 2; value <= 3; ++value)
        operate(*writer, "w0");
    REQUIRE(test::wait_until([&] { return kept_samples(world, "level") == 3; }, patience));
    world.stop_daemon();

    const Words deep{"--history", "keep_last:10"};
    const Peer reader = join(world, vendor, "level", deep);
    await_value(*reader, 0, 3);
    meet(*writer, Fate::ended);
    world.start_daemon();
    const Values values = leave_when_served(world, *reader, "level").values.at(0);
    CHECK(values == Values{3});

    const Peer later = join(world, vendor, "level", deep);
    await_value(*later, 0, 3);
    CHECK(leave_when_served(world, *later, "level").values.at(0) == Values{1, 2, 3});
    world.stop_daemon();
}

TEST_CASE("a live TRANSIENT_LOCAL writer without a rule outdates what an ended writer left") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    World world;
    world.start_daemon();
    const Words keyed{"--type", "keyed"};
    const Words table = keyed + Words{"--topic", "table", "--autodispose", "no"};
    const Peer ended = publish(
        world,
        Vendor::cyclone,
        table + Words{"--durability", "persistent", "--start-seq", "10", "--ops", "w1 w2 w3"});
    end_last_writer(world, *ended, "table");

    // Fast DDS disposes only an instance that it has written.
    const std::string ops = vendor == Vendor::cyclone ? "w1 d2" : "w1 w2 d2";
    const Peer live =
        publish(world,
                vendor,
                table + Words{"--durability", "transient_local", "--history", "keep_last:1"} +
                    Words{"--wait-matched", "0", "--start-seq", "20", "--ops", ops});
    check_output(world, {"explain", "table"}, {"TRANSIENT_LOCAL"});

    // The reader is of the live writer's vendor, because neither understands the other's dispose.
    const Peer reader = join(world, vendor, "table", keyed);
    await_value(*reader, 1, 20);
    const Taken taken = leave_when_served(world, *reader, "table");
    INFO(reader->output());
    CHECK_THAT(taken.table, Catch::Matches("1=20 2=(\\d+,)?disposed 3=12"));
    CHECK(std::ranges::is_sorted(taken.values.at(1)));
    world.stop_daemon();
}

// One run of a Fast DDS writer that always has the same persistence GUID.
void run_writer(const World& world, const std::string& database, const std::string& value) {
    const Words identity{"--persistence-guid",
                         "77.72.69.74.65.72.5f.70.65.72.73.5f|67.75.69.64",
                         "--persistence-file",
                         (world.directory() / database).string()};
    const Peer writer =
        publish(world,
                Vendor::fastdds,
                identity + Words{"--topic", "setting", "--durability", "transient"} +
                    Words{"--start-seq", value, "--count", "1"});
    end_last_writer(world, *writer, "setting");
}

TEST_CASE("a Fast DDS writer that restarts without its database replaces its old value") {
    World world;
    world.start_daemon();
    run_writer(world, "first.db", "100");
    run_writer(world, "second.db", "200");
    check_late_readers(world, "setting", {}, "0=200");
    world.stop_daemon();
}

TEST_CASE("a Fast DDS writer that restarts with or without its database is stored once") {
    World world("  - {topic: setting, contract: {history: keep_all}}\n");
    world.start_daemon();
    run_writer(world, "first.db", "100");
    run_writer(world, "first.db", "101");
    run_writer(world, "second.db", "200");
    run_writer(world, "second.db", "201");
    const Peer reader = join(world, Vendor::cyclone, "setting");
    CHECK(leave_when_served(world, *reader, "setting").values[0] == Values{100, 101, 200, 201});
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::state::newest_value_test
