// EXCLUSIVE ownership and late readers: only a sample that wins its instance supersedes the stored
// value.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace ownership_test {

using namespace durability;
using namespace durability::test;

namespace {

EndpointChoice exclusive(std::int32_t strength, bool is_keyed = false) {
    return {.durability = DurabilityKind::transient,
            .keyed = is_keyed,
            .adjust = [strength](discovery::EndpointData& data) {
                data.qos.ownership = OwnershipKind::exclusive;
                data.qos.ownership_strength = strength;
                data.autodispose = false;
            }};
}

struct Exclusive : World {
    explicit Exclusive(std::uint32_t depth) {
        config.default_contract.history = ContractHistory::keep_last;
        config.default_contract.depth = depth;
        config.limits.sample_size = 10'000;
        applications_describe_types = true;
    }
};

// The owner has written one value. The listener meets neither writer, so it depends on the daemon.
struct HotStandby : Exclusive {
    HotStandby(VendorId owner_vendor, VendorId listener_vendor, bool is_keyed, std::uint32_t depth)
        : Exclusive(depth) {
        start_daemon();
        strong = &start_application(owner_vendor);
        weak = &start_application(vendor::eprosima);
        listener = &start_application(listener_vendor);
        ModelWriter& writer = create_writer(*strong, exclusive(2, is_keyed));
        owner = writer.guid();
        standby = &create_writer(*weak, exclusive(1, is_keyed));
        run(1s);
        change(*strong, writer, {.key = 1});
        run(10s);
        part(*strong, *listener);
        part(*weak, *listener);
    }
    void write_standby() { change(*weak, *standby, {.key = 1}); }

    Application* strong{nullptr};
    Application* weak{nullptr};
    Application* listener{nullptr};
    ModelWriter* standby{nullptr};
    Guid owner;
};

}  // namespace

TEST_CASE("a weaker writer's sample replaces the owner's value only once the owner has ended") {
    const bool writes_after_owner = GENERATE(false, true);
    const bool is_keyed = GENERATE(false, true);
    CAPTURE(writes_after_owner, is_keyed);
    HotStandby world(vendor::eprosima, vendor::eprosima, is_keyed, GENERATE(1U, 2U));
    const Guid successor = world.standby->guid();
    const AppReader& reader = world.create_reader(*world.listener, exclusive(0, is_keyed));
    world.run(100ms);
    if (!writes_after_owner) world.write_standby();
    world.run(20ms);
    world.end_application(*world.strong, Ending::farewell);
    world.run(20ms);
    if (writes_after_owner) world.write_standby();
    world.run(20ms);
    world.end_application(*world.weak, Ending::farewell);
    world.run(20s);
    REQUIRE(reader.count() >= 1);
    CHECK(reader.received.back().id.writer == (writes_after_owner ? successor : world.owner));
}

// A TRANSIENT writer of Cyclone DDS sends no history, so the daemon replays beside the live owner.
TEST_CASE("a late reader gets the owner's value, whenever a weaker writer writes") {
    const bool is_keyed = GENERATE(false, true);
    const VendorId listener = GENERATE(vendor::eprosima, vendor::eclipse);
    const std::uint32_t depth = GENERATE(1U, 2U);
    CAPTURE(is_keyed, listener == vendor::eclipse, depth);
    HotStandby world(vendor::eclipse, listener, is_keyed, depth);
    const AppReader& reader = world.create_reader(*world.listener, exclusive(0, is_keyed));
    // The standby writes in every state of the delivery.
    const MonoTime end = world.now().mono + 2s;
    while (reader.count() == 0 && world.now().mono < end) {
        world.write_standby();
        world.run(250us);
    }
    CHECK(reader.numbers_of(world.owner) == "1");
    // The daemon repeats the value where the standby's history may have come after it.
    world.run(20s);
    CHECK(reader.count() == 1 + world.daemon().status().readers.at(0).resent);
}

TEST_CASE("a sample that the store lacks supersedes the stored value only if it may win") {
    const bool is_oversized = GENERATE(false, true);
    const bool has_owner_ended = GENERATE(false, true);
    CAPTURE(is_oversized, has_owner_ended);
    HotStandby world(vendor::eclipse, vendor::eprosima, false, 1);
    if (has_owner_ended) world.end_application(*world.strong, Ending::farewell);
    world.run(1s);
    // The daemon learns the sample's number, but not its value.
    if (!is_oversized) {
        world.loses = [](const Buffer& datagram) {
            return has_user_data(datagram) && datagram.size() > 1'000;
        };
    }
    world.write(*world.standby, 1, is_oversized ? 20'000 : 1'000);
    world.run(1s);
    const AppReader& reader = world.create_reader(*world.listener, exclusive(0));
    world.run(20s);
    CHECK(reader.numbers_of(world.owner) == (has_owner_ended ? "" : "1"));
}

TEST_CASE("a reader that appears while the owner is in doubt gets the value that wins") {
    const auto leased = [](std::int32_t strength) {
        EndpointChoice choice = exclusive(strength);
        choice.adjust = [adjust = choice.adjust](discovery::EndpointData& data) {
            adjust(data);
            data.qos.liveliness = {LivelinessKind::manual_by_topic, {8, 0}};
        };
        return choice;
    };
    Exclusive world(1);
    world.start_daemon();
    Application& plant = world.start_application(vendor::eclipse);
    Application& listener = world.start_application(vendor::eclipse);
    world.part(plant, listener);
    ModelWriter& primary = world.create_writer(plant, leased(2));
    ModelWriter& standby = world.create_writer(plant, leased(1));
    world.run(1s);
    world.write(primary);
    world.run(6s);
    world.end_daemon(Ending::stopped);
    world.run(3s);
    world.write(standby);
    world.start_daemon();
    const int delay = GENERATE(0, 10, 100, 300, 1'000, 5'000);
    CAPTURE(delay);
    world.run(std::chrono::milliseconds{delay});
    const AppReader& reader = world.create_reader(listener, exclusive(0));
    world.run(30s);
    CHECK(reader.numbers_of(primary.guid()).empty());
    CHECK(reader.numbers_of(standby.guid()).ends_with("1"));
}

TEST_CASE("a replay stops at a sample of the instance's new owner") {
    constexpr int history = 200;
    constexpr std::size_t octets = 4'000;
    // A stronger writer that has never written owns nothing, but only the store knows that.
    const bool has_idle_rival = GENERATE(false, true);
    CAPTURE(has_idle_rival);
    Exclusive world(history);
    world.config.replay.max_rate = history * octets / 2;
    world.start_daemon();
    Application& first = world.start_application(vendor::eclipse);
    ModelWriter& ended = world.create_writer(first, exclusive(3));
    const Guid older = ended.guid();
    world.run(600ms);
    world.write(ended, history, octets);
    REQUIRE(world.run_until_kept(ended));
    world.end_application(first, Ending::farewell);
    ModelWriter& owner =
        world.create_writer(world.start_application(vendor::eclipse), exclusive(1));
    if (has_idle_rival) world.create_writer(world.start_application(vendor::eclipse), exclusive(2));
    world.run(10s);

    // Any other reader gets the whole history.
    EndpointChoice last_only = exclusive(0);
    last_only.depth = 1;
    const AppReader& reader =
        world.create_reader(world.start_application(vendor::eclipse), last_only);
    REQUIRE(world.run_until([&] { return reader.count() > 20; }, 10s));
    world.write(owner);
    world.run(20s);
    const auto newer = std::ranges::find_if(
        reader.received, [&](const Delivered& sample) { return sample.id.writer != older; });
    REQUIRE(newer != reader.received.end());
    CHECK(std::none_of(newer, reader.received.end(), [&](const Delivered& sample) {
        return sample.id.writer == older;
    }));
    CHECK(newer - reader.received.begin() < history);
}

}  // namespace ownership_test
