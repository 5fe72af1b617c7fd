// R1 to R3 and R11: a robot's map, also with Ubuntu's default socket buffers and with packet loss.
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include "support/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <stdexcept>

namespace durability::bench {
namespace {

// While it exists, new processes get small socket buffers, and the benchmark's private network
// drops the given share of UDP datagrams.
class RobotNetwork {
  public:
    explicit RobotNetwork(int loss_percent) {
        test::Process nft(
            {"nft",
             {fmt::format("table ip loss {{ chain in {{ type filter hook input priority 0; "
                          "meta l4proto udp numgen random mod 100 < {} drop; }}; }}",
                          loss_percent)},
             {}});
        need_end(nft);
        const std::string library = test::program_path("libsmall_socket_buffers.so");
        if (!std::filesystem::exists(library)) throw std::runtime_error(library + " is missing");
        ::setenv("LD_PRELOAD", library.c_str(), 1);
    }
    RobotNetwork(const RobotNetwork&) = delete;
    RobotNetwork& operator=(const RobotNetwork&) = delete;
    ~RobotNetwork() {
        ::unsetenv("LD_PRELOAD");
        std::ignore = test::Process({"nft", {"delete table ip loss"}, {}}).wait(patience);
    }
};

// Milliseconds from write to take of each map at a live subscriber. The publisher's other reader is
// the daemon, or a second stock subscriber.
std::vector<double> live_map_latencies(const Settings& settings, bool with_daemon) {
    const std::string maps = std::to_string(settings.samples(20) + 1);
    World world(settings.directory,
                {.history = "history: keep_last", .storage = "memory", .after = "crash"});
    if (with_daemon) world.start_daemon();
    const auto peer = [&](Words words) {
        words.insert(words.end(),
                     {"--domain",
                      std::to_string(world.domain()),
                      "--topic",
                      "rt/map",
                      "--timeout",
                      "120",
                      "--durability",
                      "transient_local",
                      "--bench"});
        return world.start(test::program_path("peer_cyclone"), words);
    };
    const auto subscriber = peer({"sub", "--expect", maps, "--latencies"});
    const auto other = with_daemon ? nullptr : peer({"sub", "--expect", maps});
    const auto publisher = peer({"pub",
                                 "--node",
                                 "map_server",
                                 "--count",
                                 maps,
                                 "--size",
                                 "2000000",
                                 "--rate",
                                 "1",
                                 "--wait-matched",
                                 "2"});
    need_end(*subscriber);
    if (with_daemon) world.need_retained(1);
    std::vector<double> latencies;
    for (const std::string& line : subscriber->lines()) {
        if (line.starts_with("LATENCY ")) latencies.push_back(field(line, "ms"));
    }
    if (latencies.size() < 2) throw std::runtime_error("no latencies in:\n" + subscriber->output());
    latencies.erase(latencies.begin());  // the first map also waits for discovery
    if (settings.verbose)
        say(fmt::format(
            "  {}: {:.0f} ms", with_daemon ? "ours" : "reference", fmt::join(latencies, " ")));
    return latencies;
}

}  // namespace

Lines map_with_small_buffers(const Settings& settings) {
    const RobotNetwork network(0);
    return late_join_map(settings, "R1", 2);
}

Lines map_with_loss(const Settings& settings) {
    const RobotNetwork network(2);
    return late_join_map(settings, "R2", 3);
}

Lines memory_for_map(const Settings& settings) {
    constexpr double target = 1.3;
    const std::uint32_t size = settings.samples(160'000'000);
    Lines lines;
    for (const Vendor vendor : {Vendor::cyclone, Vendor::fastdds}) {
        World world(settings.directory, {.history = "history: keep_last"});
        world.start_daemon();
        world.leave_history(vendor, 1, size);
        const Reading reading = world.join_late(vendor, 1, 2);
        if (settings.verbose)
            say(fmt::format("  {}: served in {:.0f} ms", name(vendor), reading.last_ms));
        const double peak = static_cast<double>(world.daemon().peak_resident_kib().value()) * 1024;
        lines.push_back(
            {"R11",
             fmt::format("peak memory to record a map and serve two readers, {}", name(vendor)),
             fmt::format("the map {:.0f} MB", size / 1e6),
             fmt::format("{:.0f} MB, {:.2f} times", peak / 1e6, peak / size),
             fmt::format("{:.2f}", size / peak),
             fmt::format("{:.1f} times at most", target),
             at_most(peak / size, target)});
    }
    return lines;
}

Lines live_map(const Settings& settings) {
    const RobotNetwork network(0);
    std::vector<double> theirs;
    std::vector<double> ours;
    for (std::size_t run = 0; run < settings.runs; ++run) {
        std::ranges::copy(live_map_latencies(settings, false), std::back_inserter(theirs));
        std::ranges::copy(live_map_latencies(settings, true), std::back_inserter(ours));
    }
    const double reference = percentile(theirs, 99);
    const double covered = percentile(ours, 99);
    return {{"R3",
             fmt::format("live 2 MB map at 1 Hz under crash cover, p99 latency of {}", ours.size()),
             fmt::format("beside a second reader {:.1f} ms", reference),
             fmt::format("{:.1f} ms", covered),
             fmt::format("{:.2f}", reference / covered),
             "no longer",
             at_most(covered, reference)}};
}

}  // namespace durability::bench
