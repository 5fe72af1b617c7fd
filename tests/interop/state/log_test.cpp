// Under a KEEP_ALL contract a reader that joins a steadily publishing writer has no hole.
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

namespace durability::interop::state::log_test {
namespace {

std::size_t distinct_values(const test::Process& reader) {
    const Values values = taken_by(reader).values[0];
    return std::set(values.begin(), values.end()).size();
}

// Cyclone DDS drops a TRANSIENT sample that all matched readers have acknowledged. So only the
// daemon has what is written while the writer and a reader discover each other. The readers start
// at once, which keeps the machine busy and makes that take long.
TEST_CASE("thirty late Fast DDS readers of a Cyclone DDS writer at 100 Hz lack nothing",
          "[cpu:100]") {
    World world;
    world.start_daemon();
    std::size_t written = 50;
    const Peer writer = publish(
        world,
        Vendor::cyclone,
        Words{"--topic", "log", "--durability", "transient", "--durability-service", "keep_all"} +
            Words{"--rate", "100", "--count", std::to_string(written)});
    // Orders queue up, so the writer does not pause while this thread waits for the processor.
    const auto order_more = [&] {
        writer->write_line("write 100");
        written += 100;
    };
    order_more();
    order_more();
    std::vector<Peer> readers(30);
    std::ranges::generate(readers, [&] { return join(world, Vendor::fastdds, "log"); });
    while (!writer->wait_line("MATCHED 31", 0ms)) {
        order_more();
        REQUIRE(writer->wait_line("WRITTEN " + std::to_string(written - 100), patience));
    }

    const auto is_whole = [&](const Peer& reader) { return distinct_values(*reader) == written; };
    REQUIRE(writer->wait_line("WRITTEN " + std::to_string(written), patience));
    CHECK(test::wait_until([&] { return std::ranges::all_of(readers, is_whole); }, patience));
    for (const Peer& reader : readers)
        CHECK(distinct_values(*reader) == written);
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::state::log_test
