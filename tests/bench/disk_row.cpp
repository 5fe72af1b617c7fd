// P9: what a sample takes on the disk, and how much is written for it.
#include "numbers.hpp"
#include "rows.hpp"
#include "stream.hpp"
#include "world.hpp"

#include <fmt/format.h>

#include <cmath>
#include <fstream>
#include <stdexcept>

namespace durability::bench {
namespace {

constexpr double overhead_target = 52;  // bytes
constexpr double amplification_target = 1.98;

// What the process has sent to the disk so far, whole pages counted.
double written_bytes(const test::Process& process) {
    std::ifstream io(fmt::format("/proc/{}/io", process.pid()));
    std::string key;
    double bytes = 0;
    while (io >> key >> bytes) {
        if (key == "write_bytes:") return bytes;
    }
    throw std::runtime_error("the kernel does not count what a process writes");
}

double database_bytes(const Settings& settings, std::uint32_t count) {
    const World world(settings.directory);
    const auto writer = world.database_writer(count, 100);
    writer->write_line("exit");
    need_end(*writer);
    return static_cast<double>(std::filesystem::file_size(world.database()));
}

Line retained_line(const Settings& settings) {
    // The database grows by pages, and the log by preallocated space: both with enough samples.
    const std::uint32_t few = settings.samples(2'000);
    const double theirs = database_bytes(settings, few) / few;
    const Stream stream{settings.samples(300'000), 100};
    World world(settings.directory);
    world.start_daemon();
    std::ignore = into_daemon(world, stream);
    world.need_retained(stream.count);
    const double serialized = static_cast<double>(world.retained().bytes) / stream.count;
    world.stop_daemon();
    const double ours = static_cast<double>(world.stored_bytes()) / stream.count;
    return {"P9",
            fmt::format("bytes on disk for each of {} of 100 B, {:.0f} B serialized",
                        grouped(stream.count),
                        serialized),
            fmt::format("Fast DDS with SQLite {:.0f} B", theirs),
            fmt::format("{:.0f} B", ours),
            fmt::format("{:.2f}", ours / theirs),
            fmt::format("{:.0f} B", serialized + overhead_target),
            at_most(std::round(ours), serialized + overhead_target)};
}

Line written_line(const Settings& settings) {
    const Stream stream{settings.samples(300'000), 100};
    World world(settings.directory, {.history = "history: keep_last, depth: 1"});
    world.start_daemon();
    // Steady is what comes after the first files are full.
    std::ignore = into_daemon(world, stream);
    std::vector<double> amplifications;
    for (std::size_t i = 0; i < settings.runs; ++i) {
        const double before = written_bytes(world.daemon());
        std::ignore = into_daemon(world, stream);
        const double written = written_bytes(world.daemon()) - before;
        const Retained kept = world.retained();
        const double serialized =
            static_cast<double>(kept.bytes) / static_cast<double>(kept.samples) * stream.count;
        amplifications.push_back(written / serialized);
        if (settings.verbose) say(fmt::format("  {:.2f} times", amplifications.back()));
    }
    world.stop_daemon();
    const double ours = median(amplifications);
    return {
        "P9",
        fmt::format("bytes written for each byte received, keep_last 1, {} of 100 B, sync commit",
                    grouped(stream.count)),
        "",
        fmt::format("{:.2f}", ours),
        "",
        fmt::format("{:.2f}", amplification_target),
        at_most(ours, amplification_target)};
}

}  // namespace

Lines disk(const Settings& settings) {
    return {retained_line(settings), written_line(settings)};
}

}  // namespace durability::bench
