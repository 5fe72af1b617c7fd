// A limit over all topics is reached (semantics.md, section 11): what there is no room for is not
// acknowledged, its writer keeps it, and when there is room the daemon has it, without a restart.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

namespace room_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

const EndpointChoice log_topic{.topic = "log"};
const EndpointChoice map_topic{.topic = "map"};

// `log` keeps all, `map` the last value.
struct Full {
    World world;
    Application* talker{nullptr};
    ModelWriter* log_writer{nullptr};
    ModelWriter* map_writer{nullptr};

    explicit Full(VendorId vendor) {
        world.config.limits.total_samples = 11;
        TopicRule latest = world.config.topics.front();
        latest.topic = "map";
        latest.contract.history = ContractHistory::keep_last;
        latest.contract.depth = 1;
        world.config.topics.insert(world.config.topics.begin(), latest);
        world.start_daemon();
        talker = &world.start_application(vendor);
        map_writer = &world.create_writer(*talker, map_topic);
        log_writer = &world.create_writer(*talker, log_topic);
        world.run(1s);
        world.write(*map_writer);
        world.run(1s);
        world.write(*log_writer, 30);
        world.run(5s);
    }
};

}  // namespace

TEST_CASE(
    "what there is no room for waits at its writer, other topics go on, a reload fetches it") {
    for (const VendorId vendor : {vendor::eprosima, vendor::eclipse}) {
        CAPTURE(vendor.value);
        Full full(vendor);
        World& world = full.world;
        CHECK(full.log_writer->kept().size() == 10);
        CHECK(world.daemon().events_of(EventKind::IngestStalled) == 1);
        CHECK(world.daemon().events_of(EventKind::SampleRejected) == 0);
        const TopicExplanation topic = world.daemon().explain("log");
        REQUIRE(topic.writers.size() == 1);
        CHECK_THAT(topic.writers[0].reason, Contains("limits.total_samples is reached"));
        CHECK(topic.groups.at(0).topic.state == TopicState::full);
        CHECK_THAT(topic.groups[0].topic.reason, Contains("limits.total_samples is reached"));

        // It replaces what it wrote, so it needs no room.
        world.write(*full.map_writer, 5);
        CHECK(world.run_until_kept(*full.map_writer, 5s));
        // Nobody asks for what would be dropped, however long it takes.
        std::size_t asked = 0;
        world.watches = [&](const Buffer& datagram, std::size_t) {
            if (has_user_request(datagram)) ++asked;
        };
        world.run(120s);
        CHECK(asked == 0);
        CHECK(full.log_writer->kept().size() == 10);

        world.config.limits.total_samples = 1'000;
        std::ignore = world.reload();
        CHECK(world.run_until_kept(*full.log_writer, 5s));
        CHECK(world.daemon().explain("log").writers[0].reason.empty());
        world.end_application(*full.talker, Ending::killed);
        const AppReader& reader =
            world.create_reader(world.start_application(vendor::eprosima), log_topic);
        world.run(45s);
        CHECK(reader.numbers_of(full.log_writer->guid()) == numbers(1, 30));
        CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
    }
}

TEST_CASE("a writer that ends while it waits for room takes its samples along, and that is said") {
    Full full(vendor::eprosima);
    World& world = full.world;
    world.end_application(*full.talker, Ending::farewell);
    world.run(2s);
    CHECK(world.daemon().events_of(EventKind::SampleLost) == 1);

    // It does not stand in the way of the next one.
    world.config.limits.total_samples = 1'000;
    std::ignore = world.reload();
    ModelWriter& next = world.create_writer(world.start_application(vendor::eprosima), log_topic);
    world.run(1s);
    world.write(next, 20);
    CHECK(world.run_until_kept(next, 5s));
}

TEST_CASE("a daemon that starts with more room goes on where there was none") {
    Full full(vendor::eprosima);
    World& world = full.world;
    world.end_daemon(GENERATE(Ending::stopped, Ending::killed));
    world.config.limits.total_samples = 1'000;
    world.start_daemon();
    CHECK(world.run_until_kept(*full.log_writer, 30s));
    CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
}
}  // namespace room_test
