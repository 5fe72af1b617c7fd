// Writers that are out of reach and come back, and disks that do not answer meanwhile: what a
// living writer holds is recorded, and nothing is acknowledged that no disk has.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace absence_test {

using namespace durability;
using namespace durability::test;

namespace {

std::uint64_t retained(World& world) {
    const DomainStatus status = world.daemon().status();
    return status.topics.empty() ? 0 : status.topics[0].retained_samples;
}

TopicRule never() {
    TopicRule rule;
    rule.serve = ServeKind::never;
    rule.origin = "durabilityd.yaml:1";
    return rule;
}

// A publisher writes three samples and ends before the robot has met it.
Guid publish_unmet(World& world, const Application& robot, VendorId vendor, Ending ending) {
    Application& talker = world.start_application(vendor);
    world.part(talker, robot);
    ModelWriter& writer = world.create_writer(talker, {});
    world.run(50ms);
    world.write(writer, 3);
    world.run(100ms);
    // It is not told that it may go.
    CHECK(writer.kept().empty());
    const Guid guid = writer.guid();
    world.end_application(talker, ending);
    return guid;
}

}  // namespace

TEST_CASE("a writer that was out of reach until its history expired is recorded again") {
    // The lease of the writer's process is 10 s, that of the daemon 30 s: in between only the
    // daemon forgets, and the writer takes it for the reader that has everything.
    for (const Duration absence : {13s, 25s, 120s}) {
        for (const Duration delay : {0s, 1s, 60s}) {
            for (const VendorId writers : both_vendors) {
                CAPTURE(writers.value, absence / 1s, delay / 1s);
                World world;
                world.config.default_contract.cleanup_delay = delay;
                world.sweep_interval = 1s;
                world.start_daemon();
                Application& talker = world.start_application(writers);
                ModelWriter& writer = world.write_history(talker, 10);
                world.cut(talker);
                world.run(absence);
                if (absence > delay + 15s || delay == 0s) CHECK(retained(world) == 0);
                world.restore(talker);
                CHECK(world.run_until([&] { return retained(world) == 10; }, 40s));
                CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
                // And it has a date no more.
                world.write(writer, 5);
                world.run(200s);
                CHECK(retained(world) == 15);
                if (delay < 60s) continue;
                world.end_application(talker, Ending::farewell);
                world.run(1s);
                const AppReader& reader =
                    world.create_reader(world.start_application(vendor::eprosima), {});
                world.run(10s);
                CHECK(reader.numbers_of(writer.guid()) == numbers(1, 15));
            }
        }
    }
}

TEST_CASE("a topic put back while the disk stalls acknowledges nothing that is not on it") {
    const VendorId writers = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    const std::vector<TopicRule> rules = world.config.topics;
    SimDaemon& daemon = world.start_daemon();
    Application& talker = world.start_application(writers);
    ModelWriter& writer = world.write_history(talker, 5);
    daemon.disk_hangs = true;
    world.write(writer, 10);
    world.run(1s);
    CHECK(writer.kept().size() == 5);

    world.config.topics.insert(world.config.topics.begin(), never());
    std::ignore = world.reload();
    world.run(1s);
    world.config.topics = rules;
    std::ignore = world.reload();
    world.run(5s);
    CHECK(writer.kept().size() == 5);

    SECTION("the power fails") {
        world.end_application(talker, Ending::killed);
        world.end_daemon(Ending::power_cut);
        world.start_daemon();
        world.run(1s);
        CHECK(retained(world) >= writer.kept().size());
    }
    SECTION("the disk answers again") {
        daemon.disk_hangs = false;
        CHECK(world.run_until_kept(writer));
        CHECK(retained(world) == 15);
    }
}

TEST_CASE("the history of a writer that lives does not expire after a stall and an absence") {
    for (const VendorId writers : both_vendors) {
        CAPTURE(writers.value);
        World world;
        world.config.default_contract.cleanup_delay = 20s;
        SimDaemon& daemon = world.start_daemon();
        Application& talker = world.start_application(writers);
        ModelWriter& writer = world.create_writer(talker, {});
        world.run(200ms);
        daemon.disk_hangs = true;
        world.write(writer, 10);
        world.run(1s);
        world.cut(talker);
        world.run(13s);
        world.restore(talker);
        world.run(5s);
        daemon.disk_hangs = false;
        REQUIRE(world.run_until_kept(writer));
        world.run(120s);
        CHECK(retained(world) == 10);
        CHECK(world.daemon().events_of(EventKind::WriterExpired) == 0);
    }
}

TEST_CASE("a TRANSIENT writer that is back before its history expires loses nothing") {
    World world;
    world.config.default_contract.cleanup_delay = 60s;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& writer = world.create_writer(talker, {.durability = DurabilityKind::transient});
    world.run(200ms);
    world.write(writer, 10);
    REQUIRE(world.run_until_kept(writer));
    world.cut(talker);
    world.run(25s);
    world.write(writer, 5);
    world.restore(talker);
    CHECK(world.run_until_kept(writer));
    world.run(120s);
    CHECK(retained(world) == 15);
    CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
}

// The map changes while the robot is in the lift. Without its network the daemon's machine may have
// other addresses, and the daemon other participants.
TEST_CASE("a reader that was out of reach gets what was written meanwhile, and nothing twice") {
    for (const VendorId vendor : both_vendors) {
        for (const Duration away : {25s, 90s}) {
            for (const bool moves : {false, true}) {
                CAPTURE(vendor.value, away / 1s, moves);
                World world;
                world.start_daemon();
                Application& first = world.start_application(vendor);
                ModelWriter& before = world.create_writer(first, {});
                Application& robot = world.start_application(vendor);
                const AppReader& reader = world.create_reader(robot, {});
                world.run(3s);
                world.write(before, 5);
                world.run(5s);
                REQUIRE(reader.numbers_of(before.guid()) == numbers(1, 5));
                world.end_application(first, Ending::farewell);
                world.run(5s);

                Application& second = world.start_application(vendor);
                world.isolate(robot);
                if (moves) world.replace_participants();
                ModelWriter& meanwhile = world.create_writer(second, {});
                world.run(5s);
                world.write(meanwhile, 3);
                REQUIRE(world.run_until_kept(meanwhile));
                world.run(away - 10s);
                world.end_application(second, Ending::farewell);
                world.run(5s);
                world.rejoin(robot);
                if (moves) world.replace_participants();
                world.run(40s);
                CHECK(reader.numbers_of(before.guid()) == numbers(1, 5));
                CHECK(reader.numbers_of(meanwhile.guid()) == numbers(1, 3));
            }
        }
    }
}

TEST_CASE("a writer that ends around a short link failure reaches the reader behind the link") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    const Duration down = GENERATE(200ms, 450ms, 700ms);
    const Ending ending = GENERATE(Ending::farewell, Ending::killed);
    const bool ends_after_return = GENERATE(false, true);
    CAPTURE(vendor.value, down / 1ms, ending == Ending::killed, ends_after_return);
    World world;
    world.use_hosts(2);
    world.start_daemon();
    Application& talker = world.start_application(vendor, Placement{});
    ModelWriter& writer = world.create_writer(talker, {});
    Application& laptop = world.start_application(vendor, {.host = 1});
    const AppReader& remote = world.create_reader(laptop, {});
    const AppReader& local = world.create_reader(world.start_application(vendor, Placement{}), {});
    world.run(10s);
    world.write(writer, 2);
    world.run(2s);

    world.network.host_link.is_up = false;
    world.write(writer, 1);
    world.run(down);
    world.part(talker, laptop);  // the writer's periodic repair is not due yet
    if (!ends_after_return) world.end_application(talker, ending);
    world.network.host_link.is_up = true;
    world.run(1s);
    if (ends_after_return) world.end_application(talker, ending);
    world.run(40s);
    CHECK(remote.numbers_of(writer.guid()) == numbers(1, 3));
    CHECK(local.numbers_of(writer.guid()) == numbers(1, 3));
}

TEST_CASE("a history is complete although its writer drops samples during a short link failure") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    const Duration down = GENERATE(450ms, 700ms);
    CAPTURE(vendor.value, down / 1ms);
    World world;
    world.use_hosts(2);
    world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start_application(vendor, Placement{}),
                                              {.depth = 1, .applies_depth = true});
    const AppReader& reader = world.create_reader(world.start_application(vendor, {.host = 1}), {});
    world.run(10s);
    world.network.host_link.is_up = false;
    for (int i = 0; i < 5; ++i) {
        world.write(writer, 1);
        world.run(down / 5);
    }
    world.network.host_link.is_up = true;
    world.run(10s);
    std::set<std::int64_t> had;
    for (const Delivered& sample : reader.received)
        had.insert(sample.id.number.value);
    CHECK(had == std::set<std::int64_t>{1, 2, 3, 4, 5});
}

TEST_CASE("a short link failure causes no resend if the writer outlives it or is behind the link") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    const bool is_beside_reader = GENERATE(false, true);
    CAPTURE(vendor.value, is_beside_reader);
    World world;
    world.use_hosts(2);
    world.start_daemon();
    Application& talker = world.start_application(vendor, {.host = is_beside_reader ? 1U : 0U});
    ModelWriter& writer = world.create_writer(talker, {});
    ModelWriter& other = world.create_writer(world.start_application(vendor, Placement{}), {});
    const AppReader& reader = world.create_reader(world.start_application(vendor, {.host = 1}), {});
    world.run(10s);
    world.network.host_link.is_up = false;
    world.write(writer, 1);
    world.write(other, 1);
    world.run(450ms);
    world.network.host_link.is_up = true;
    REQUIRE(world.run_until_kept(writer));
    if (!is_beside_reader) world.run(5s);
    world.end_application(talker, Ending::farewell);
    world.run(40s);
    CHECK(reader.count() == 2);
}

// The readers of a Cyclone DDS process share a position, so there the durable one misses the
// resend.
TEST_CASE("a resend does not reach a VOLATILE reader in the process of a durable one") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    World world;
    world.start_daemon();
    Application& robot = world.start_application(vendor);
    const AppReader& durable = world.create_reader(robot, {});
    const AppReader& other = world.create_reader(robot, {.durability = DurabilityKind::volatile_});
    world.run(5s);
    publish_unmet(world, robot, vendor, Ending::killed);
    world.run(30s);
    CHECK(other.count() == 0);
    CHECK(durable.count() == (vendor == vendor::eclipse ? 0U : 3U));
    for (const ReaderStatus& reader : world.daemon().status().readers) {
        if (reader.guid == durable.data.guid)
            CHECK(reader.state == (vendor == vendor::eclipse ? "unconfirmed" : "complete"));
    }
}

TEST_CASE("the status lists a served reader whose participant has said goodbye for it") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    world.write_history(talker, 3);
    world.end_application(talker, Ending::farewell);
    Application& listener = world.start_application(GENERATE(vendor::eprosima, vendor::eclipse));
    const AppReader& reader = world.create_reader(listener, {});
    REQUIRE(world.run_until([&] { return reader.count() == 3; }, 10s));
    world.end_application(listener, Ending::farewell);
    world.run(1s);
    const std::vector<ReaderStatus> departed = world.daemon().status().departed_readers;
    REQUIRE(departed.size() == 1);
    CHECK(departed.front().sent == 3);
}

}  // namespace absence_test
