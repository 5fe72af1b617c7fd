// A hostile sender beside genuine peers: what it costs a third, and that the peers lose nothing.
#include "sim/forgeries.hpp"
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <string>

namespace hostile_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;

namespace {

const Locator third = Locator::udp_v4(0x0a0000f0U, 7410);

}  // namespace

TEST_CASE("who is named in a forged announcement is sent ten times as much, and then nothing") {
    World world;
    world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eclipse), {});
    world.run(1s);
    std::size_t forged = 0;
    const auto announce = [&](std::uint8_t which, const Locator& at) {
        const Buffer datagram = announcement(made_up_participant(which, at));
        forged += datagram.size();
        world.forge(datagram);
    };
    SECTION("by one participant") {
        announce(1, third);
    }
    SECTION("by many, at several ports") {
        for (std::uint8_t which = 1; which < 30; ++which)
            announce(which, Locator::udp(third.ip(), static_cast<std::uint16_t>(7410 + which)));
    }
    const auto sent = [&] {
        std::uint64_t octets = 0;
        for (std::uint16_t port = 7410; port < 7440; ++port)
            octets += world.sent_to(Locator::udp(third.ip(), port)).octets;
        return octets;
    };
    world.run(2s);
    const std::uint64_t first = sent();
    CHECK(first > 0);
    CHECK(first <= 10 * forged);
    world.write(writer, 5);
    world.run(60s);
    CHECK(sent() <= 10 * forged);

    // Those who are there notice nothing.
    const AppReader& reader = world.create_reader(world.start_application(vendor::eprosima), {});
    CHECK(world.run_until([&] { return reader.numbers_of(writer.guid()) == numbers(1, 5); }, 1s));
}

TEST_CASE("what is forged in the name of a writer costs it no sample") {
    const auto kind = static_cast<Forgery>(GENERATE(range(0, int{forgery_count})));
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    const std::size_t size = GENERATE(64U, 5'000U);  // the latter in fragments
    CAPTURE(static_cast<int>(kind), vendor.value, size);
    LinkConditions bad;
    bad.loss = GENERATE(0.0, 0.2);
    World world(7, bad);
    world.start_daemon();
    Application& talker = world.start_application(vendor);
    ModelWriter& writer = world.create_writer(talker, {.durability = DurabilityKind::transient});
    world.run(2s);
    for (int i = 0; i < 10; ++i) {
        world.forge(forge(kind, writer.guid(), writer.last() + 1));
        world.run(1ms);
        world.write(writer, 2, size);
        world.run(Duration{i * 20ms});
    }
    REQUIRE(world.run_until_kept(writer));
    CHECK(world.daemon().events_of(EventKind::SampleLost) == 0);
    CHECK(world.daemon().events_of(EventKind::SampleRejected) == 0);
    world.end_application(talker, Ending::killed);
    world.run(20s);
    const AppReader& reader = world.create_reader(world.start_application(vendor), {});
    world.run(20s);
    CHECK(reader.numbers_of(writer.guid()) == numbers(1, 20));
    CHECK(std::ranges::all_of(reader.received, &Delivered::intact));
}

TEST_CASE("a participant with DDS Security is told of once, and why nothing of it is kept") {
    World world;
    world.start_daemon();
    ModelWriter& writer = world.create_writer(world.start_application(vendor::eclipse), {});
    discovery::ParticipantData secured = made_up_participant(1, third);
    secured.is_secured = true;
    secured.entity_name = "/talker";
    for (int i = 0; i < 20; ++i) {
        world.forge(announcement(secured));
        world.forge(forge(Forgery::wrapped, {secured.guid.prefix, entity::publications_writer}, 1));
        world.run(3s);
    }
    CHECK(world.daemon().events_of(EventKind::ParticipantSecured) == 1);
    const std::string prefix = to_string(secured.guid.prefix);
    for (const Event& event : world.daemon().events()) {
        if (event.kind != EventKind::ParticipantSecured) continue;
        CHECK_THAT(to_line(event),
                   Contains(prefix) && Contains("name=/talker") && Contains("SROS 2") &&
                       Contains("security.keystore"));
    }
    const auto remarks = world.daemon().explain("chatter").remarks;
    REQUIRE(remarks.size() == 1);
    CHECK_THAT(remarks[0], Contains(prefix) && Contains("DDS Security"));
    CHECK(world.daemon().status().hidden == remarks);

    world.write(writer, 3);
    CHECK(world.run_until_kept(writer, 1s));
    world.run(20s);
    CHECK(world.daemon().status().hidden.empty());
}

TEST_CASE("a participant with DDS Security that talks to everybody is served like everybody") {
    const VendorId vendor = GENERATE(vendor::eclipse, vendor::eprosima);
    World world;
    world.start_daemon();
    Application& talker = world.start_application(vendor);
    talker.announce_identity(world.now());
    ModelWriter& writer = world.create_writer(talker, {});
    world.run(1s);
    world.write(writer, 5);
    CHECK(world.run_until_kept(writer, 1s));
    world.run(20s);
    CHECK(world.daemon().events_of(EventKind::ParticipantSecured) == 0);
    CHECK(world.daemon().status().hidden.empty());
}

}  // namespace hostile_test
