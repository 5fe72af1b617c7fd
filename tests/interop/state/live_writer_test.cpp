// Beside a live writer that keeps nothing for late readers, a value stays the newest and a history
// stays whole.
#include "interop/sample_line.hpp"
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace durability::interop::state::live_writer_test {
namespace {

// Runs `action`, and waits until the writer has that many matches.
void await_matches(test::Process& writer, int count, const auto& action) {
    const std::size_t from = writer.line_count();
    action();
    REQUIRE(writer.wait_line("MATCHED " + std::to_string(count), patience, from));
}

TEST_CASE("a STOP that the daemon has missed is not overwritten by the stored GO") {
    constexpr std::uint32_t stop = 2;
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    World world("", "network_lease: 3s\n");
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::cyclone,
                {"--topic", "command", "--durability", "persistent", "--ops", "w0"});
    await_matches(*writer, 0, [&] { world.stop_daemon(); });
    Peer reader;
    await_matches(*writer, 1, [&] { reader = join(world, vendor, "command"); });
    REQUIRE(reader->wait_line("MATCHED 1", patience));
    operate(*writer, "w0");
    await_value(*reader, 0, stop);

    await_matches(*writer, 2, [&] { world.start_daemon(); });
    const Values values = leave_when_served(world, *reader, "command").values.at(0);
    CAPTURE(name(vendor));
    CHECK(values == Values{stop});
    world.stop_daemon();
}

// How many of the reader's samples were written before its first one from the daemon arrived.
std::size_t written_before_replay(const test::Process& reader) {
    const std::vector<SampleLine> samples = sample_lines(reader);
    const auto replayed = std::ranges::find_if(samples, &SampleLine::is_from_daemon);
    if (replayed == samples.end()) return 0;
    std::set<std::uint32_t> numbers;
    for (const SampleLine& sample : samples) {
        if (sample.written < replayed->taken) numbers.insert(sample.number);
    }
    return numbers.size();
}

TEST_CASE("late readers get the last 100 samples beside a PERSISTENT writer at 50 Hz", "[cpu:50]") {
    constexpr std::uint32_t depth = 100;
    World world;
    world.start_daemon();
    const Peer writer = publish(
        world,
        Vendor::cyclone,
        Words{"--topic", "trace", "--durability", "persistent", "--rate", "50", "--burst", "25"} +
            Words{"--durability-service", "keep_last:100"});
    REQUIRE(test::wait_until([&] { return kept_samples(world, "trace") == depth; }, patience));
    for (std::size_t round = 0; round < 10; ++round) {
        const Vendor vendor = both_vendors.at(round % 2);
        const Peer reader = join(world, vendor, "trace", {"--history", "keep_all"});
        REQUIRE(reader->wait_line("SAMPLE ", patience));
        const Values values = leave_when_served(world, *reader, "trace").values.at(0);
        const std::set<std::uint32_t> distinct(values.begin(), values.end());
        CAPTURE(round, name(vendor), values);
        CHECK(*distinct.rbegin() - *distinct.begin() + 1 == distinct.size());
        // The history moves on until the daemon sends it, so it is measured from that moment.
        CHECK(written_before_replay(*reader) >= depth);
    }
    world.stop_daemon();
}

TEST_CASE("a late reader gets the whole log of a Fast DDS writer that announces KEEP_ALL",
          "[.announced_depth]") {
    World world("  - { topic: orders, serve: transient_local }\n");
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::fastdds,
                Words{"--topic", "orders", "--type", "keyed", "--ops", "w1 6*w2"} +
                    Words{"--durability", "transient_local", "--instance-limit", "2"});
    for (const Vendor vendor : both_vendors) {
        const Peer reader = join(world, vendor, "orders", {"--type", "keyed"});
        await_value(*reader, 1, 1);
        const Values values = leave_when_served(world, *reader, "orders").values.at(2);
        CAPTURE(name(vendor), values);
        CHECK(std::set(values.begin(), values.end()) == std::set<std::uint32_t>{2, 3, 4, 5, 6, 7});
    }
}

}  // namespace
}  // namespace durability::interop::state::live_writer_test
