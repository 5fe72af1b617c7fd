// Inline QoS of other vendors, from the wire to a late reader.
#include "sim/world.hpp"

#include "base/byte_writer.hpp"
#include "wire/message_builder.hpp"
#include "wire/parameter_list.hpp"

#include <catch2/catch.hpp>

namespace sim_inline_qos_test {

using namespace durability;
using namespace durability::test;

namespace {

struct Scene {
    Scene() {
        world.start_daemon();
        talker = &world.start_application(vendor::rti);
        writer = {talker->prefix(), talker->announce_writer({})};
        world.run(1s);
    }
    // The writer's first sample, with one parameter in its inline QoS.
    void send(std::uint16_t id, ByteView value) {
        Buffer inline_qos;
        wire::ParameterListBuilder list(inline_qos);
        list.octets(id, value);
        list.finish();
        const Buffer payload{0, 1, 0, 0, 1, 2, 3, 4};
        wire::DataFields data;
        data.writer = writer.entity;
        data.number = SequenceNumber{1};
        data.inline_qos = inline_qos;
        data.payload = payload;
        data.payload_kind = PayloadKind::data;
        wire::MessageBuilder message({{2, 3}, vendor::rti, writer.prefix}, 1'400);
        REQUIRE(message.data(data));
        world.forge(message.take());
        world.run(1s);
    }
    [[nodiscard]] std::size_t replayed() {
        world.end_application(*talker, Ending::farewell);
        const AppReader& reader = world.create_reader(world.start_application(vendor::eclipse), {});
        world.run(10s);
        CHECK(world.daemon().events_of(EventKind::MalformedMessage) == 0);
        return reader.count();
    }

    World world;
    Application* talker{nullptr};
    Guid writer;
};

}  // namespace

TEST_CASE("PID_ORIGINAL_WRITER_INFO may end with the original writer's QoS") {
    Scene scene;
    const Guid original{{{9, 9, 9}}, EntityId{0x103}};
    Buffer value;
    ByteWriter out(value);
    out.bytes(to_octets(original));
    out.u32(0);
    out.u32(41);
    if (GENERATE(false, true)) out.bytes(Buffer{0x1d, 0, 4, 0, 1, 0, 0, 0});  // PID_DURABILITY
    out.u32(1);                                                               // PID_SENTINEL
    scene.send(wire::pid::original_writer_info, value);
    const auto writers = scene.world.daemon().status().writers;
    CHECK(std::ranges::count(writers, original, &WriterStatus::guid) == 1);
    CHECK(scene.replayed() == 1);
}

TEST_CASE("a sample that PID_DIRECTED_WRITE addresses to other readers is not stored") {
    const bool names_daemon = GENERATE(false, true);
    const bool is_sequence = GENERATE(false, true);
    CAPTURE(names_daemon, is_sequence);
    Scene scene;
    const Guid other{{{7, 7, 7}}, EntityId{0x104}};
    const Guid own{scene.world.daemon().status().ingest_prefix, EntityId{0x104}};
    Buffer value;
    ByteWriter out(value);
    if (is_sequence) {
        out.u32(2);
        out.bytes(to_octets(other));
    }
    out.bytes(to_octets(names_daemon ? own : other));
    scene.send(wire::pid::directed_write, value);
    CHECK(scene.replayed() == (names_daemon ? 1 : 0));
}

}  // namespace sim_inline_qos_test
