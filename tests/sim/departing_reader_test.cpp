// A secured Cyclone DDS reader that is being deleted sends its last acknowledgements without
// protection (rtps-interop.md, 13.2).
#include "sim/enclaves.hpp"
#include "sim/world.hpp"

#include "wire/message_builder.hpp"
#include "wire/security_message.hpp"

#include <catch2/catch.hpp>

namespace departing_reader_test {

using namespace durability;
using namespace durability::test;

namespace {

// Above all genuine counts, so that the submessage would take effect if it were accepted.
constexpr std::int32_t high_count = 1'000;

// A late reader has received three samples from the daemon.
struct ServedReader : World {
    explicit ServedReader(VendorId vendor, const GovernanceSpec& governance = {})
        : enclaves(governance) {
        daemon_credentials = enclaves.daemon;
        application_credentials = enclaves.below;
        start_daemon();
        Application& talker = start_application(vendor);
        write_history(talker, 3);
        end_application(talker, Ending::farewell);
        run(3s);
        application_credentials = enclaves.above;
        listener = &start_application(vendor);
        reader = &create_reader(*listener, {});
        run(10s);
        REQUIRE(reader->count() == 3);
        REQUIRE(daemon().total_of(EventKind::MessageRejected) == 0);
    }

    [[nodiscard]] wire::AckNack request_for_sample() const {
        const Delivered& sample = reader->received.back();
        wire::AckNack request{
            reader->data.guid.entity, sample.sender.entity, {{sample.number}}, high_count};
        request.state.insert({sample.number});
        return request;
    }
    [[nodiscard]] wire::NackFrag request_for_fragment() const {
        const wire::AckNack whole = request_for_sample();
        wire::NackFrag request{whole.reader, whole.writer, whole.state.base, {}, high_count};
        request.state.insert({1});
        return request;
    }
    [[nodiscard]] wire::MessageBuilder clear_message() const {
        wire::MessageBuilder builder({{}, listener->vendor(), listener->prefix()}, 1'400);
        REQUIRE(builder.info_destination(replay_prefix()));
        return builder;
    }
    // Returns how many datagrams the daemon sends in response.
    std::uint64_t send_clear(wire::MessageBuilder& message) {
        const std::uint64_t before = replayed_to(*listener).datagrams;
        forge(message.take());
        run(100ms);
        return replayed_to(*listener).datagrams - before;
    }
    std::size_t warnings() { return daemon().events_of(EventKind::MessageRejected); }

    Enclaves enclaves;
    Application* listener{nullptr};
    AppReader* reader{nullptr};
};

}  // namespace

TEST_CASE("the clear requests of a departing Cyclone DDS reader are dropped and counted quietly") {
    ServedReader world(
        vendor::eclipse,
        GENERATE(GovernanceSpec{},
                 GovernanceSpec{.message = "NONE"},
                 GovernanceSpec{.topics = {{.submessage = "NONE", .payload = "NONE"}}}));
    wire::MessageBuilder message = world.clear_message();
    REQUIRE(message.acknack(world.request_for_sample()));
    REQUIRE(message.nack_frag(world.request_for_fragment()));
    CHECK(world.send_clear(message) == 0);
    if (GENERATE(true, false)) {
        world.listener->delete_reader(*world.reader);
    } else {
        world.end_application(*world.listener, Ending::farewell);
    }
    world.run(60s);
    CHECK(world.warnings() == 0);
    CHECK(world.daemon().total_of(EventKind::MessageRejected) == 2);
}

TEST_CASE("the built-in readers of a departing Cyclone DDS participant raise no warning") {
    namespace secure = wire::secure_entity;
    ServedReader world(vendor::eclipse);
    wire::MessageBuilder message = world.clear_message();
    REQUIRE(message.acknack(
        {secure::publications_reader, secure::publications_writer, {}, high_count}));
    REQUIRE(message.acknack({secure::key_reader, secure::key_writer, {}, high_count}));
    CHECK(world.send_clear(message) == 0);
    world.end_application(*world.listener, Ending::farewell);
    world.run(60s);
    CHECK(world.warnings() == 0);
    CHECK(world.daemon().total_of(EventKind::MessageRejected) == 2);
}

TEST_CASE("a clear ACKNACK raises a warning once its Cyclone DDS reader proves to be alive") {
    ServedReader world(vendor::eclipse);
    wire::MessageBuilder message = world.clear_message();
    REQUIRE(message.acknack(world.request_for_sample()));
    CHECK(world.send_clear(message) == 0);
    CHECK(world.warnings() == 0);
    // The reader acknowledges the samples of a further writer to the daemon.
    world.application_credentials = world.enclaves.below;
    Application& talker = world.start_application(vendor::eclipse);
    world.part(talker, *world.listener);
    world.write_history(talker, 1);
    world.end_application(talker, Ending::farewell);
    world.run(30s);
    REQUIRE(world.reader->count() == 4);
    CHECK(world.warnings() == 1);
}

TEST_CASE("a clear ACKNACK in the name of Fast DDS raises a warning at once") {
    ServedReader world(vendor::eprosima);
    wire::MessageBuilder message = world.clear_message();
    REQUIRE(message.acknack(world.request_for_sample()));
    CHECK(world.send_clear(message) == 0);
    CHECK(world.warnings() == 1);
}

TEST_CASE("a clear HEARTBEAT in the name of Cyclone DDS raises a warning at once") {
    namespace secure = wire::secure_entity;
    ServedReader world(vendor::eclipse);
    wire::MessageBuilder message = world.clear_message();
    REQUIRE(message.heartbeat(
        {secure::subscriptions_reader, secure::subscriptions_writer, {1}, {9}, high_count}));
    CHECK(world.send_clear(message) == 0);
    CHECK(world.warnings() == 1);
}

}  // namespace departing_reader_test
