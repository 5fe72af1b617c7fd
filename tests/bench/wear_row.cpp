// W1: what a kept topic writes to the block device of an ext4, with and without a flush interval.
#include "rows.hpp"
#include "world.hpp"

#include "support/loop_disk.hpp"

#include <fmt/format.h>

#include <future>
#include <thread>

namespace durability::bench {
namespace {

struct Workload {
    std::string name;
    std::uint32_t size{0};
    std::uint32_t rate{0};  // samples a second
    double target{0};       // bytes an hour
};

// Bytes an hour.
struct Wear {
    double measured{0};
    double estimated{0};  // by the daemon
};

// Measures for `span`, which begins and ends between two flushes.
Wear measure(World& world,
             const Workload& workload,
             std::chrono::milliseconds lead,
             std::chrono::milliseconds span) {
    const test::LoopDisk disk(world.state_directory());
    world.start_daemon();
    const auto writer = world.publisher(Vendor::cyclone,
                                        {"--durability",
                                         "transient_local",
                                         "--history",
                                         "keep_last:1",
                                         "--count",
                                         "100000",
                                         "--timeout",
                                         "600",
                                         "--size",
                                         std::to_string(workload.size),
                                         "--rate",
                                         std::to_string(workload.rate)});
    const auto count = [&] {
        disk.sync();
        return Wear{static_cast<double>(disk.bytes_written()),
                    static_cast<double>(world.retained().disk_written)};
    };
    std::this_thread::sleep_for(lead);
    const Wear before = count();
    std::this_thread::sleep_for(span);
    const Wear after = count();
    world.need_retained(1);
    world.stop_daemon();
    const double spans = std::chrono::duration<double>(1h) / span;
    return {(after.measured - before.measured) * spans,
            (after.estimated - before.estimated) * spans};
}

std::string hourly(const Wear& wear) {
    return fmt::format(
        "{:.1f} MB/h (status says {:.1f})", wear.measured / 1e6, wear.estimated / 1e6);
}

}  // namespace

Lines wear(const Settings& settings) {
    if (const std::string why = test::LoopDisk::obstacle(); !why.empty())
        return {{"W1", "not measured: it takes root and a loop device", "", "", "", "", 0}};
    const std::chrono::milliseconds flush = 60'000ms / settings.divisor;
    const std::array workloads{Workload{"a 2 MB map at 1 Hz", 2'000'000, 1, 1.2 * 60 * 2e6},
                               Workload{"100 B at 10 Hz", 100, 10, 2e6}};
    // The runtime directory is in memory, as on a robot.
    const Service plain{.history = "history: keep_last, depth: 1"};
    Service flushed = plain;
    flushed.flush = fmt::format("{}ms", flush.count());
    std::array worlds{World("/dev/shm", flushed), World("/dev/shm", flushed)};
    std::array<std::future<Wear>, 2> runs;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        runs.at(i) = std::async(std::launch::async, [&, i] {
            return measure(worlds.at(i), workloads.at(i), flush / 2, 5 * flush);
        });
    }
    Lines lines;
    for (std::size_t i = 0; i < runs.size(); ++i) {
        const Workload& workload = workloads.at(i);
        World reference("/dev/shm", plain);
        const Wear without = measure(reference, workload, 3s, flush / 2);
        const Wear ours = runs.at(i).get();
        lines.push_back({"W1",
                         fmt::format("bytes at the block device, {}, flush: 60s", workload.name),
                         "without flush " + hourly(without),
                         hourly(ours),
                         fmt::format("{:.4f}", ours.measured / without.measured),
                         fmt::format("{:.0f} MB/h", workload.target / 1e6),
                         at_most(ours.measured, workload.target)});
    }
    return lines;
}

}  // namespace durability::bench
