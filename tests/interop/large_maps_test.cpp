// Maps of hundreds of megabytes, with the packaged rules.
#include "harness.hpp"

#include <catch2/catch.hpp>

#include <fstream>

namespace durability::interop::large_maps_test {
namespace {

using Catch::Contains;

Words of_map(Words options) {
    options.insert(options.end(),
                   {"--topic",
                    "rt/map",
                    "--durability",
                    "transient_local",
                    "--history",
                    "keep_last:1",
                    "--timeout",
                    "170"});
    return options;
}

std::unique_ptr<test::Process> publish_map(const World& world, Vendor vendor, std::size_t size) {
    auto publisher = world.publisher(
        vendor, of_map({"--node", "map_server", "--count", "1", "--size", std::to_string(size)}));
    REQUIRE(not_acknowledged(*publisher).empty());
    return publisher;
}

void start_packaged(World& world) {
    std::filesystem::create_directory(world.directory() / "conf.d");
    std::filesystem::copy(packaged_rules(), world.directory() / "conf.d");
    world.start_daemon();
}

std::uint64_t bytes_read_by(const test::Process& process) {
    std::ifstream counters("/proc/" + std::to_string(process.pid()) + "/io");
    std::string name;
    std::uint64_t bytes = 0;
    counters >> name >> bytes;
    REQUIRE(name == "rchar:");
    return bytes;
}

// Crash cover cannot hold the map, so the operator follows the advice of the status.
void keep_large_map(Vendor vendor, std::size_t size, std::string_view limits) {
    CAPTURE(name(vendor));
    World world("", limits);
    start_packaged(world);
    const auto publisher = publish_map(world, vendor, size);
    CHECK_THAT(
        run_tool_until(world, {"explain", "/map"}, {"is larger than"}),
        Contains("larger than limits.total_bytes_memory") && Contains("durabilityctl keep /map"));
    CHECK_THAT(world.daemon().output(), Contains("SampleRejected"));

    CHECK_THAT(run_tool(world, {"keep", "/map"}), !Contains("is larger than"));
    REQUIRE(test::wait_until([&] { return kept_samples(world, "rt/map") == 1; }, patience));
    CHECK_THAT(run_tool(world, {"explain", "/map"}), !Contains("is larger than"));
    meet(*publisher, Fate::ended);
    world.stop_daemon();
    CHECK_THAT(world.daemon().output(), !Contains("Stalled"));
    world.start_daemon();
    CHECK(bytes_read_by(world.daemon()) < size / 10);
    CHECK(flaws(*world.subscriber(vendor, of_map({"--expect", "1", "--quiet"})), 1).empty());
    CHECK(bytes_read_by(world.daemon()) > size);
}

}  // namespace

TEST_CASE("a map that is too large for crash cover is named, and recorded when it is kept",
          "[cpu:50]") {
    // Cyclone DDS needs more than 65,536 fragments for it.
    keep_large_map(GENERATE(from_range(both_vendors)),
                   90'000'000,
                   "limits: { sample_size: 256MiB, total_bytes_memory: 32MiB }\n");
}

TEST_CASE("a map of 512 MiB is kept with the packaged settings", "[.][largest_map]") {
    keep_large_map(GENERATE(from_range(both_vendors)), 512U << 20U, "");
}

TEST_CASE("a reader gets nothing of a map whose damage shows only at the checksum") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    constexpr std::size_t size = 40'000'000;
    World world("  - { topic: /map, storage: disk }\n");
    world.start_daemon();
    meet(*publish_map(world, Vendor::cyclone, size), Fate::ended);
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(world.state_directory())) {
        if (!entry.is_regular_file() || entry.file_size() < size) continue;
        std::fstream file(entry.path(), std::ios::in | std::ios::out | std::ios::binary);
        file.seekp(size / 100) << "damage";
    }
    const auto reader = world.subscriber(vendor, of_map({"--stay", "--quiet"}));
    REQUIRE(world.daemon().wait_line("event=ReplayWriteFailed", patience));
    CHECK_THAT(run_tool_until(world, {"readers", "--json"}, {"unconfirmed"}),
               Contains("unconfirmed"));
    reader->write_line("exit");
    const Summary summary = summaries(*reader).at(0);
    CHECK(summary.valid + summary.bad == 0);
}

TEST_CASE("a Fast DDS reader gets the right map if the daemon is killed while it sends") {
    constexpr std::string_view rule = "  - { topic: /map, storage: disk }\n";
    World world(rule, "replay: { max_rate: 1MiB }\n");
    world.start_daemon();
    meet(*publish_map(world, Vendor::cyclone, 20'000'000), Fate::ended);
    const auto reader = world.subscriber(Vendor::fastdds, of_map({"--expect", "1", "--quiet"}));
    REQUIRE_THAT(run_tool_until(world, {"readers", "--json"}, {R"("sent":1)"}),
                 Contains(R"("acknowledged":0)"));
    world.kill_daemon();
    world.configure(rule, "");
    world.start_daemon();
    CHECK(flaws(*reader, 1).empty());
}

TEST_CASE("a reader gets only the new map if that replaces one that is partly sent") {
    const Vendor vendor = GENERATE(from_range(both_vendors));
    CAPTURE(name(vendor));
    World world("  - { topic: /map, storage: disk }\n", "replay: { max_rate: 1MiB }\n");
    world.start_daemon();
    meet(*publish_map(world, Vendor::cyclone, 20'000'000), Fate::ended);
    const auto reader = world.subscriber(vendor, of_map({"--stay"}));
    REQUIRE_THAT(run_tool_until(world, {"readers", "--json"}, {R"("sent":1)"}),
                 Contains(R"("acknowledged":0)"));
    const auto publisher = publish_map(world, Vendor::cyclone, 1'000);
    REQUIRE(reader->wait_line("SAMPLE", patience));
    REQUIRE(test::wait_until(
        [&] {
            return run_tool(world, {"readers", "--json"}).find(R"("acknowledged":0)") ==
                   std::string::npos;
        },
        patience));
    reader->write_line("exit");
    CHECK(summaries(*reader).at(0).bad == 0);
    CHECK_THAT(reader->output(), Contains("size=1000 ") && !Contains("size=20000000 "));
}

}  // namespace durability::interop::large_maps_test
