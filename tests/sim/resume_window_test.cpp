// A writer is matched only when the store has said where to resume it. What the daemon receives
// until then must be stored, even if the writer cannot send it again.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace resume_window_test {

using namespace durability;
using namespace durability::test;

// The daemon's reader is known to `talker`, so a new writer there sends to it at once.
struct SlowStore {
    SlowStore(VendorId vendor, Duration delay) {
        world.start_daemon();
        talker = &world.start_application(vendor);
        world.write_history(*talker, 1);
        world.daemon().store_delay = delay;
    }
    ModelWriter& write_three(const EndpointChoice& choice) {
        ModelWriter& writer = world.create_writer(*talker, choice);
        world.run(50ms);
        world.write(writer, 3);
        world.run(50ms);
        return writer;
    }
    [[nodiscard]] std::string late_reader_gets(const Guid& writer) {
        world.daemon().store_delay = 1ms;
        world.run(200s);
        for (const TopicStatus& topic : world.daemon().status().topics)
            CHECK(topic.publishers == 0);
        const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
        world.run(10s);
        return reader.numbers_of(writer);
    }

    World world;
    Application* talker{nullptr};
};

TEST_CASE("a writer that ends before the store has answered loses no received sample") {
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    const Ending ending = GENERATE(Ending::killed, Ending::farewell);
    const int depth = GENERATE(0, 5);
    const int seconds = GENERATE(1, 60);  // the latter outlasts the lease
    const bool needs_new_group = GENERATE(false, true);
    CAPTURE(vendor.value, ending, depth, seconds, needs_new_group);
    SlowStore slow(vendor, std::chrono::seconds{seconds});
    EndpointChoice choice{.depth = depth};
    if (needs_new_group) choice.partitions = {"", "other"};
    const Guid writer = slow.write_three(choice).guid();
    slow.world.end_application(*slow.talker, ending);
    CHECK(slow.late_reader_gets(writer) == numbers(1, 3));
}

TEST_CASE("held samples are stored although the writer has dropped those before them") {
    SlowStore slow(vendor::eclipse, 10s);
    slow.world.loses = has_user_data;
    ModelWriter& writer = slow.write_three({.depth = 2, .applies_depth = true});
    const Guid guid = writer.guid();
    slow.world.loses = {};
    slow.world.write(writer, 2);
    slow.world.run(4s);
    slow.world.end_application(*slow.talker, Ending::killed);
    CHECK(slow.late_reader_gets(guid) == numbers(4, 5));
}

TEST_CASE("a writer that is lost and found again before the store has answered is recorded") {
    SlowStore slow(vendor::eclipse, 100s);
    ModelWriter& writer = slow.write_three({});
    const Guid guid = writer.guid();
    slow.world.cut(*slow.talker);
    slow.world.run(50s);
    slow.world.restore(*slow.talker);
    slow.world.daemon().store_delay = 1ms;
    slow.world.run(120s);
    slow.world.write(writer, 2);
    REQUIRE(slow.world.run_until_kept(writer));
    slow.world.end_application(*slow.talker, Ending::killed);
    CHECK(slow.late_reader_gets(guid) == numbers(1, 5));
}

}  // namespace resume_window_test
