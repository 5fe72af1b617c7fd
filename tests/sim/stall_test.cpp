// A matched writer or reader that makes no progress is never reported as ok, and one that is idle
// or slow is not reported as stalled.
#include "sim/world.hpp"

#include "base/byte_writer.hpp"
#include "wire/header.hpp"

#include <catch2/catch.hpp>

namespace stall_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

TopicStatus topic_of(World& world) {
    return world.daemon().status().topics.at(0);
}

// A DATA_BATCH or HEARTBEAT_BATCH, as far as the two entity ids.
Buffer batch_submessage(std::uint8_t id, const Guid& writer) {
    Buffer datagram;
    wire::encode_header(datagram, {{2, 3}, vendor::rti, writer.prefix});
    ByteWriter out(datagram);
    out.u8(id);
    out.u8(1);
    out.u16(0);  // to the end of the message
    if (id == 0x18) out.u32(28U << 16U);
    out.u32_big(0);
    out.u32_big(writer.entity.value);
    out.zeros(36);
    return datagram;
}

}  // namespace

TEST_CASE("a writer that sends only batches is stalled, and the cause is named") {
    const auto id = GENERATE(std::uint8_t{0x18}, std::uint8_t{0x19});
    const auto reliability = GENERATE(ReliabilityKind::reliable, ReliabilityKind::best_effort);
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::rti);
    const Guid writer{talker.prefix(), talker.announce_writer({.reliability = reliability})};
    world.run(20s);
    CHECK(topic_of(world).state == TopicState::ok);

    world.forge(batch_submessage(id, writer));
    world.run(20s);
    CHECK(topic_of(world).state == TopicState::stalled);
    CHECK_THAT(topic_of(world).reason, Contains("0x18, 0x19"));
    CHECK_THAT(world.daemon().explain("chatter").writers.at(0).cure, Contains("batching"));
    CHECK(world.daemon().events_of(EventKind::WriterStalled) == 1);
}

TEST_CASE("a writer whose samples do not arrive is stalled until they do") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(GENERATE(from_range(both_vendors)));
    ModelWriter& writer = world.write_history(talker, 2);
    world.run(60s);
    CHECK(topic_of(world).state == TopicState::ok);

    world.loses = has_user_data;
    world.write(writer, 1);
    world.run(5s);
    CHECK(topic_of(world).state == TopicState::ok);
    world.run(15s);
    CHECK(topic_of(world).state == TopicState::stalled);
    CHECK_THAT(topic_of(world).reason, Contains("sample 3"));

    world.loses = nullptr;
    REQUIRE(world.run_until_kept(writer));
    world.run(5s);
    CHECK(topic_of(world).state == TopicState::ok);
    CHECK(world.daemon().events_of(EventKind::WriterStalled) == 1);
}

TEST_CASE("a writer that never answers is stalled, if its vendor always answers") {
    World world;
    world.start_daemon();
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima, rust_dds);
    world.start_application(vendor).announce_writer({});
    world.run(20s);
    CHECK(topic_of(world).state == (vendor == rust_dds ? TopicState::ok : TopicState::stalled));
}

TEST_CASE("a reader that does not get its history is stalled until it does") {
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    world.write_history(talker, 3);
    world.end_application(talker, Ending::farewell);
    world.run(1s);

    world.loses = has_user_data;
    const AppReader& reader =
        world.create_reader(world.start_application(GENERATE(from_range(both_vendors))), {});
    world.run(25s);
    CHECK(topic_of(world).state == TopicState::stalled);
    CHECK(world.daemon().status().readers.at(0).state == "stalled");
    CHECK(world.daemon().events_of(EventKind::ReaderStalled) == 1);

    world.loses = nullptr;
    world.run(10s);
    CHECK(reader.count() == 3);
    CHECK(topic_of(world).state == TopicState::gone);
    CHECK(world.daemon().status().readers.at(0).state == "complete");
}

TEST_CASE("a large sample that replay.max_rate slows down is no stall") {
    World world;
    world.config.replay.max_rate = 50'000;
    world.start_daemon();
    Application& talker = world.start_application(vendor::eclipse);
    ModelWriter& map = world.create_writer(talker, {});
    world.run(500ms);
    world.write(map, 1, 2'000'000);
    REQUIRE(world.run_until_kept(map));
    world.end_application(talker, Ending::farewell);

    const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
    world.run(25s);
    CHECK(reader.count() == 0);
    REQUIRE(world.run_until([&] { return reader.count() == 1; }, 60s));
    CHECK(world.daemon().events_of(EventKind::ReaderStalled) == 0);
}

}  // namespace stall_test
