// The promise itself: a late reader gets the history of a writer that is gone, once and in order.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace late_reader_test {

using namespace durability;
using namespace durability::test;

TEST_CASE("once everything is delivered the replay writer is silent") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eprosima);
    world.write_history(talker, 10);
    world.end_application(talker, Ending::farewell);
    world.run(1s);
    for (const VendorId readers : both_vendors) {
        Application& listener = world.start_application(readers);
        const AppReader& reader = world.create_reader(listener, {});
        world.run(5s);
        REQUIRE(reader.count() == 10);
        int user_messages = 0;
        world.loses = [&](const Buffer& datagram) {
            user_messages +=
                static_cast<int>(has_user_heartbeat(datagram) || has_user_acknack(datagram));
            return false;
        };
        world.run(60s);
        world.loses = nullptr;
        CHECK(user_messages == 0);
    }
}

TEST_CASE("what a KEEP_LAST writer replaces while the store is busy with its match is kept") {
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    const std::size_t size = GENERATE(64U, 100'000U);
    const bool is_first_writer = GENERATE(true, false);
    CAPTURE(vendor.value, size, is_first_writer);
    World world;
    world.start_daemon();
    if (!is_first_writer) world.write_history(world.start_application(vendor), 1);
    world.daemon().store_delay = 500ms;
    Application& talker = world.start_application(vendor);
    ModelWriter& writer = world.create_writer(talker, {.depth = 1, .applies_depth = true});
    const Guid guid = writer.guid();
    REQUIRE(world.run_until([&] { return writer.matched() == 1; }, 5s));
    for (int i = 0; i < 3; ++i) {
        world.run(50ms);
        world.write(writer, 1, size);
    }
    world.run(5s);
    world.end_application(talker, Ending::farewell);
    world.run(5s);
    const AppReader& reader = world.create_reader(world.start_application(vendor), {});
    world.run(10s);
    CHECK(reader.numbers_of(guid) == numbers(1, 3));
}

}  // namespace late_reader_test
