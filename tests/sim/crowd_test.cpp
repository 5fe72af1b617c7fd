// Thousands of topics that are announced and never written, and a genuine pair beside them.
#include "sim/world.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace crowd_test {

using namespace durability;
using namespace durability::test;

namespace {

void announce_topics(Application& crowd, int topics) {
    for (int i = 0; i < topics; ++i)
        crowd.announce_writer({.topic = fmt::format("announced {}", i)});
}

}  // namespace

TEST_CASE("topics that are only announced leave nothing on the disk, and disturb nobody") {
    constexpr int topics = 1'000;
    World world;
    SimDaemon& daemon = world.start_daemon();
    world.run(1s);
    const auto files = world.files().files();
    Application& crowd = world.start_application(vendor::eprosima);
    announce_topics(crowd, topics);
    REQUIRE(world.run_until([&] { return daemon.service().groups().size() == topics; }, 30s));
    CHECK(world.files().files() == files);

    ModelWriter& writer = world.write_history(world.start_application(vendor::eclipse), 10);
    const AppReader& reader = world.create_reader(world.start_application(vendor::eprosima), {});
    world.run(5s);
    CHECK(reader.numbers_of(writer.guid()) == numbers(1, 10));

    world.end_application(crowd, Ending::farewell);
    CHECK(world.run_until([&] { return daemon.service().groups().size() == 1; }, 120s));
}

TEST_CASE("a process that answers the daemon and ends at once leaves nothing to do") {
    World world;
    world.turn_interval = 50ms;
    world.start_daemon();
    world.write_history(world.start_application(vendor::eclipse), 3);
    for (int i = 0; i < 200; ++i) {
        Application& hasty = world.start_application(both_vendors[static_cast<std::size_t>(i) % 2]);
        AppReader& reader = world.create_reader(hasty, {});
        world.run((10 + 7 * (i % 40)) * 1ms);
        hasty.delete_reader(reader);
        world.run(i % 7 * 1ms);
        world.end_application(hasty, Ending::farewell);
    }
    world.run(1s);
    CHECK(world.daemon().status().readers.empty());
}

TEST_CASE("a first sample that is written while the daemon is away is kept when it is back") {
    for (const VendorId vendor : both_vendors) {
        CAPTURE(vendor == durability::vendor::eclipse);
        World world;
        world.start_daemon();
        Application& talker = world.start_application(vendor);
        ModelWriter& writer = world.create_writer(
            talker, {.topic = "map", .durability = DurabilityKind::transient, .depth = 1});
        world.run(5s);
        world.end_daemon(Ending::killed);
        world.write(writer);
        world.run(5s);
        world.start_daemon();
        REQUIRE(world.run_until_kept(writer, 10s));
        world.end_application(talker, Ending::killed);
        const AppReader& reader =
            world.create_reader(world.start_application(vendor),
                                {.topic = "map", .durability = DurabilityKind::transient_local});
        world.run(20s);
        CHECK(reader.numbers_of(writer.guid()) == "1");
    }
}

TEST_CASE("a topic that was only announced, and that the rules leave out now, holds up no writer") {
    World world;
    SimDaemon& before = world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eprosima), {});
    REQUIRE(world.run_until([&] { return before.service().groups().size() == 1; }, 5s));
    world.run(2s);
    world.end_daemon(Ending::killed);
    TopicRule off;
    off.topic = "*";
    off.serve = ServeKind::never;
    world.config.topics = {off};
    world.write(writer, 3);
    world.start_daemon();
    CHECK(world.run_until([&] { return writer.matched() == 0; }, 10s));
}

}  // namespace crowd_test
