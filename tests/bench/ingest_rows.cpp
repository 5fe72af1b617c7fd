// P1 to P4: a Cyclone DDS writer that writes as fast as it can, and what the daemon takes of it.
#include "disk_sync.hpp"
#include "numbers.hpp"
#include "rows.hpp"
#include "stream.hpp"
#include "world.hpp"

#include <fmt/format.h>

namespace durability::bench {
namespace {

struct Goal {
    std::string sync;              // store.sync
    double target;                 // of what the reference takes
    bool of_durable_bound{false};  // false: the reference is the stock reader
    bool in_memory{false};
};

// `samples` keep the writer busy for a good part of a second: a last acknowledgement that waits for
// its next HEARTBEAT must not weigh much.
struct Ingest {
    std::string row;
    std::uint32_t samples;
    std::uint32_t size;
    std::vector<Goal> goals;
    bool batched{false};
    bool beside_reader{false};
    bool secured{false};
};

double take(const Settings& settings,
            const Stream& stream,
            const std::string& sync,
            bool in_memory = false) {
    World world(
        settings.directory,
        {.sync = sync, .storage = in_memory ? "memory" : "disk", .secured = stream.secured});
    world.start_daemon();
    const double rate = into_daemon(world, stream);
    world.need_retained(stream.count);
    world.stop_daemon();
    return rate;
}

// Samples a second that a recorder can reach without overlapping reception and fdatasync: a Cyclone
// DDS writer stops at about 500 kB unacknowledged, and each such window is received, then synced.
double durable_bound(const Settings& settings, std::uint32_t size, double reader_rate) {
    const std::size_t window = std::max(1U, 500'000 / size);
    const World world(settings.directory);
    const double sync_seconds =
        median(synced_append_times(world.directory() / "append", 100, window * size)) / 1e6;
    return 1 / (1 / reader_rate + sync_seconds / static_cast<double>(window));
}

Goal durable_goal() {
    return {.sync = "commit", .target = 0.85, .of_durable_bound = true};
}

std::string workload_of(const Stream& stream) {
    return fmt::format("ingest, {}Cyclone writer{}{}, {} of {} B",
                       stream.secured ? "secured " : "",
                       stream.batched ? " with batching" : "",
                       stream.beside_reader ? " and reader" : "",
                       grouped(stream.count),
                       grouped(stream.size));
}

Lines measure_ingest(const Settings& settings, const Ingest& what) {
    const Stream stream{settings.samples(what.samples),
                        what.size,
                        what.batched,
                        what.beside_reader,
                        "bench",
                        what.secured};
    std::vector<double> theirs;
    std::vector<std::vector<double>> ours(what.goals.size());
    for (std::size_t i = 0; i < settings.runs; ++i) {
        theirs.push_back(into_stock_reader(settings, stream));
        for (std::size_t n = 0; n < what.goals.size(); ++n) {
            ours[n].push_back(take(settings, stream, what.goals[n].sync, what.goals[n].in_memory));
            if (settings.verbose) {
                say(fmt::format("  {} B: {:.0f}/s, ours with {} {:.0f}/s",
                                what.size,
                                theirs.back(),
                                what.goals[n].sync,
                                ours[n].back()));
            }
        }
    }
    Lines lines;
    for (std::size_t n = 0; n < what.goals.size(); ++n) {
        const Goal& goal = what.goals[n];
        const double rate = median(ours[n]);
        Line line{what.row,
                  fmt::format("{}, {}, none lost",
                              workload_of(stream),
                              goal.in_memory ? "memory topic" : "sync " + goal.sync),
                  fmt::format("Cyclone reader {}/s", grouped(median(theirs))),
                  fmt::format("{}/s", grouped(rate)),
                  fmt::format("{:.2f}", rate / median(theirs)),
                  fmt::format("{:.2f}", goal.target),
                  at_least(rate / median(theirs), goal.target)};
        if (goal.of_durable_bound) {
            const double bound = durable_bound(settings, what.size, median(theirs));
            line.reference += fmt::format("; durable bound {}/s", grouped(bound));
            line.ratio += fmt::format("; {:.2f}", rate / bound);
            line.target += " of the bound";
            line.attained = at_least(rate / bound, goal.target);
        }
        lines.push_back(std::move(line));
    }
    return lines;
}

Lines measure_ingests(const Settings& settings, const std::vector<Ingest>& cases) {
    Lines lines;
    for (const Ingest& what : cases) {
        const Lines measured = measure_ingest(settings, what);
        lines.insert(lines.end(), measured.begin(), measured.end());
    }
    return lines;
}

// Samples a second that a Fast DDS writer has put into its database. It needs no reader for it.
double into_database(const Settings& settings, std::uint32_t count) {
    const World world(settings.directory);
    const auto writer = world.database_writer(count, 100);
    return field(need_line(*writer, "BENCH "), "write_rate");
}

}  // namespace

Lines ingest(const Settings& settings) {
    return measure_ingests(
        settings,
        {{"P1", 300'000, 100, {{"commit", 1.0}}}, {"P1", 300'000, 1'024, {durable_goal()}}});
}

Lines ingest_batched(const Settings& settings) {
    return measure_ingests(settings,
                           {{"P1b", 500'000, 100, {durable_goal(), {"100ms", 1.3}}, true},
                            {"P1b", 100'000, 1'024, {durable_goal(), {"100ms", 1.0}}, true}});
}

Lines ingest_large(const Settings& settings) {
    const std::vector<Goal> goals{
        durable_goal(), {"100ms", 0.9}, {.sync = "commit", .target = 0.95, .in_memory = true}};
    return measure_ingests(settings,
                           {{"P2", 10'000, 16 * 1'024, goals}, {"P2", 200, 1'024 * 1'024, goals}});
}

Lines ingest_beside_reader(const Settings& settings) {
    return measure_ingests(settings,
                           {{"P3", 100'000, 100, {{"commit", 1.0}}, false, true},
                            {"P3", 100'000, 1'024, {{"commit", 1.0}}, false, true},
                            {"P3", 300'000, 100, {{"commit", 1.0}}, true, true}});
}

Lines ingest_secured(const Settings& settings) {
    const std::vector<Goal> small{{"commit", 0.9}};
    const std::vector<Goal> large{
        {"commit", 0.9}, {"100ms", 0.9}, {.sync = "commit", .target = 0.9, .in_memory = true}};
    return measure_ingests(settings,
                           {{"S1", 100'000, 100, small, false, false, true},
                            {"S1", 5'000, 16 * 1'024, large, false, false, true}});
}

Lines ingest_durable(const Settings& settings) {
    // Its writer commits each sample: some hundreds a second.
    const std::uint32_t few = settings.samples(800);
    const Stream plain{settings.samples(200'000), 100};
    const Stream batched{settings.samples(500'000), 100, true};
    std::vector<double> theirs;
    std::vector<double> ours;
    std::vector<double> ours_batched;
    for (std::size_t i = 0; i < settings.runs; ++i) {
        theirs.push_back(into_database(settings, few));
        ours.push_back(take(settings, plain, "commit"));
        ours_batched.push_back(take(settings, batched, "commit"));
        if (settings.verbose) {
            say(fmt::format("  {:.0f}/s, ours {:.0f}/s, batched {:.0f}/s",
                            theirs.back(),
                            ours.back(),
                            ours_batched.back()));
        }
    }
    const auto line = [&](const Stream& stream, const std::vector<double>& rates, double target) {
        const double ratio = median(rates) / median(theirs);
        return Line{"P4",
                    fmt::format("durable {}, sync commit", workload_of(stream)),
                    fmt::format("Fast DDS with SQLite {}/s", grouped(median(theirs))),
                    fmt::format("{}/s", grouped(median(rates))),
                    grouped(ratio),
                    fmt::format("{:.0f} times as fast", target),
                    at_least(ratio, target)};
    };
    return {line(plain, ours, 400), line(batched, ours_batched, 1'000)};
}

}  // namespace durability::bench
