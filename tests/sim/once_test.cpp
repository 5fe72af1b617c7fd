// The daemon sends a reader each sample once, whatever happens to the daemon meanwhile, and
// overwrites nothing that it has missed.
#include "sim/world.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>

namespace once_test {

using namespace durability;
using namespace durability::test;

struct OneHost : World {
    // 0: KEEP_ALL.
    explicit OneHost(std::uint32_t depth) {
        use_hosts(1);
        applications_describe_types = true;
        if (depth != 0) {
            config.default_contract.history = ContractHistory::keep_last;
            config.default_contract.depth = depth;
        }
        start_daemon();
        run(5s);
    }
    Application& start(VendorId vendor) { return start_application(vendor, Placement{}); }
    void restart(Ending ending) {
        end_daemon(ending);
        start_daemon();
    }
};

const EndpointChoice persistent{.durability = DurabilityKind::persistent};

TEST_CASE("an order check that is pending across two restarts sends no duplicate") {
    const VendorId vendor = GENERATE(from_range(both_vendors));
    const Ending ending = GENERATE(Ending::stopped, Ending::killed);
    const bool writers_end = GENERATE(true, false);
    const std::size_t received = GENERATE(20U, 30U);  // at the second restart
    for (Duration pause = 100us; pause < 300ms; pause *= 2) {
        CAPTURE(vendor.value, ending, writers_end, received, pause / 1us);
        OneHost world(0);
        world.config.replay.max_rate = 1'000;
        world.restart(Ending::stopped);
        for (int writers = 0; writers < 2; ++writers) {
            Application& talker = world.start(vendor::eclipse);
            world.write_history(talker, 15, persistent);
            if (writers_end) world.end_application(talker, Ending::farewell);
        }
        world.run(5s);
        const AppReader& reader = world.create_reader(world.start(vendor), {.depth = 100});
        REQUIRE(world.run_until([&] { return reader.count() > 0; }, 10s));
        REQUIRE(reader.count() < 20);
        world.restart(ending);
        REQUIRE(world.run_until([&] { return reader.count() >= received; }, 20s));
        world.run(pause);
        world.restart(ending);
        world.run(20s);
        CHECK(reader.count() == 30);
    }
}

TEST_CASE("a reader gets no sample twice from a daemon that is interrupted in a window") {
    const VendorId vendor = GENERATE(from_range(both_vendors));
    const int interruption = GENERATE(0, 1, 2);
    const int moment = GENERATE(5, 30, 55);
    CAPTURE(vendor.value, interruption, moment);
    World world;
    world.start_daemon();
    ModelWriter& writer = world.write_history(
        world.start_application(vendor::eprosima), 10, {.depth = 1, .applies_depth = true});
    world.run(5s);
    const AppReader& reader = world.create_reader(world.start_application(vendor), {});
    for (int step = 0; step < 100; ++step) {
        world.write(writer);
        world.run(20ms);
        if (step != moment) continue;
        if (interruption == 0) {
            world.end_daemon(Ending::killed);
            world.start_daemon();
        } else if (interruption == 1) {
            world.replace_participants();
        } else {
            const std::vector<TopicRule> rules = std::exchange(world.config.topics, {});
            world.reload();
            world.run(2s);
            world.config.topics = rules;
            world.reload();
        }
    }
    world.run(20s);
    std::map<std::int64_t, int> from_daemon;
    for (const Delivered& sample : reader.received)
        from_daemon[sample.id.number.value] += sample.replayed ? 1 : 0;
    CHECK(from_daemon.size() == 110);
    CHECK(std::ranges::count_if(from_daemon, [](const auto& one) { return one.second > 1; }) == 0);
}

TEST_CASE("a stored value does not overwrite one that the daemon knows it has missed") {
    const VendorId vendor = GENERATE(from_range(both_vendors));
    const std::uint32_t depth = GENERATE(0U, 1U, 10U);
    const bool is_keyed = GENERATE(false, true);
    const bool is_other_writer = GENERATE(false, true);
    CAPTURE(vendor.value, depth, is_keyed, is_other_writer);
    OneHost world(depth);
    const EndpointChoice choice{.durability = DurabilityKind::persistent, .keyed = is_keyed};
    Application* talker = &world.start(vendor::eclipse);
    ModelWriter* writer = &world.create_writer(*talker, choice);
    world.run(1s);
    world.change(*talker, *writer, {.key = 1, .value = 1});
    world.run(1s);
    world.end_daemon(Ending::killed);
    world.run(34s);
    if (is_other_writer) {
        talker = &world.start(vendor::eclipse);
        writer = &world.create_writer(*talker, choice);
    }
    const AppReader& reader =
        world.create_reader(world.start(vendor), {.depth = 5, .keyed = is_keyed});
    world.run(1s);
    world.change(*talker, *writer, {.key = 1, .value = 2});
    world.run(1s);
    world.start_daemon();
    world.run(20s);
    REQUIRE(reader.count() == 1);
    CHECK_FALSE(reader.received.back().replayed);
    CHECK(world.daemon().status().readers.at(0).state != "complete");
}

TEST_CASE("after an unseen end, only a reader that ignores older values gets a doubtful one") {
    const bool is_marked = GENERATE(false, true);
    CAPTURE(is_marked);
    OneHost world(1);
    const AppReader& reader = world.create_reader(
        world.start(vendor::eprosima), {.user_data = is_marked ? "a=b;durabilityd=orders;" : ""});
    world.run(5s);
    Application& talker = world.start(vendor::eclipse);
    ModelWriter& writer = world.create_writer(
        talker, {.durability = DurabilityKind::persistent, .user_data = "durabilityd=relies;"});
    world.run(50ms);
    world.change(talker, writer, {.value = 1});
    world.run(50ms);
    world.end_daemon(Ending::stopped);
    world.end_application(talker, Ending::farewell);
    world.start_daemon();
    world.run(40s);
    CHECK(std::ranges::count(reader.received, true, &Delivered::replayed) == (is_marked ? 1 : 0));
}

TEST_CASE("a reader that a restarted daemon finds after a new writer gets that writer's value") {
    const std::string mark = GENERATE("", "durabilityd=relies;");
    CAPTURE(mark);
    OneHost world(1);
    const EndpointChoice choice{.durability = DurabilityKind::persistent, .user_data = mark};
    Application& first = world.start(vendor::eclipse);
    world.write_history(first, 1, choice);
    world.end_application(first, Ending::farewell);
    Application& listener = world.start(vendor::eprosima);
    const AppReader& reader = world.create_reader(listener, {});
    world.run(20s);
    const auto replayed = [&] {
        return std::ranges::count(reader.received, true, &Delivered::replayed);
    };
    REQUIRE(replayed() == 1);
    world.end_daemon(Ending::stopped);
    world.cut(listener);
    world.start_daemon();
    Application& talker = world.start(vendor::eclipse);
    ModelWriter& writer = world.create_writer(talker, choice);
    world.run(30ms);
    world.change(talker, writer, {.value = 2});
    world.run(30ms);
    world.restore(listener);
    world.run(20s);
    CHECK(replayed() == 2);
}

TEST_CASE("a reader that met a writer during an outage gets no older value of it") {
    OneHost world(1);
    Application& talker = world.start(vendor::eclipse);
    const EndpointChoice latched{.depth = 5, .applies_depth = true};
    const Guid writer = world.write_history(talker, 3, latched).guid();
    world.end_daemon(Ending::stopped);
    const AppReader& reader = world.create_reader(world.start(vendor::eclipse), latched);
    world.run(1s);
    world.end_application(talker, Ending::farewell);
    world.start_daemon();
    world.run(20s);
    CHECK(reader.numbers_of(writer) == "1 2 3");
}

TEST_CASE("a busy reader gets no duplicate of a new writer that has waited before it wrote") {
    const VendorId vendor = GENERATE(vendor::eprosima, vendor::eclipse);
    const Duration pause = GENERATE(100ms, 500ms);
    CAPTURE(vendor.value, pause.count());
    OneHost world(1);
    Application& listener = world.start(vendor);
    const AppReader& reader = world.create_reader(listener, {});
    world.run(8s);
    ModelWriter& writer = world.create_writer(world.start(vendor::eclipse),
                                              {.durability = DurabilityKind::transient});
    world.run(pause / 5);
    // The reader misses some of the daemon's probes.
    world.cut(listener);
    world.run(3 * pause / 5);
    world.restore(listener);
    world.run(pause / 5);
    world.write(writer, 1);
    world.run(20s);
    CHECK(reader.numbers_of(writer.guid()) == (pause < 450ms ? "1 1" : "1"));
}

TEST_CASE("a reader for which a sample was skipped is not called complete") {
    OneHost world(10);
    Application& talker = world.start(vendor::eclipse);
    world.write_history(talker, 3, persistent);
    world.write_history(talker, 3, {.durability = DurabilityKind::transient});
    world.end_application(talker, Ending::killed);
    world.run(20s);
    const AppReader& reader = world.create_reader(world.start(vendor::eclipse), {.depth = 1});
    world.run(20s);
    CHECK(reader.count() == 3);
    const std::vector<ReaderStatus> matches = world.daemon().status().readers;
    REQUIRE(matches.size() == 2);
    for (const ReaderStatus& match : matches)
        CHECK(match.state == (match.owed == 3 ? "complete" : "unconfirmed"));
}

}  // namespace once_test
