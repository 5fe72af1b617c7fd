// R8: a late reader of a small table, of which a live writer has replaced one value.
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include "support/places.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <thread>

namespace durability::bench {
namespace {

constexpr double table_allowance_ms = 500;
// Longer than any discovery window, because a late older value undoes a right state.
constexpr auto table_watch = 5s;

std::unique_ptr<test::Process> table_peer(const World& world, Vendor vendor, Words words) {
    words.insert(words.end(),
                 {"--domain",
                  std::to_string(world.domain()),
                  "--topic",
                  "Settings",
                  "--type",
                  "keyed",
                  "--history",
                  "keep_last:1",
                  "--reliability",
                  "reliable",
                  "--type-information",
                  "no",
                  "--timeout",
                  "120"});
    return world.start(
        test::program_path(vendor == Vendor::cyclone ? "peer_cyclone" : "peer_fastdds"),
        std::move(words));
}

struct TableReader {
    double started_ns{};
    std::unique_ptr<test::Process> process;

    // Milliseconds from the start of the process until its table is right for good.
    [[nodiscard]] double time_to_state() const {
        const std::map<double, double> right{{1, 6}, {2, 2}, {3, 3}, {4, 4}, {5, 5}};
        std::map<double, double> table;
        double last_change_ns = 0;
        for (const std::string& line : process->lines()) {
            if (!line.starts_with("SAMPLE ") || field(line, "valid") == 0) continue;
            if (table != right) last_change_ns = field(line, "taken_ts");
            table[field(line, "id")] = field(line, "seq");
        }
        if (table != right) throw std::runtime_error("a wrong table:\n" + process->output());
        return (last_change_ns - started_ns) / 1e6;
    }
};

double join_table(const Settings& settings, const World& world, Vendor vendor) {
    std::vector<TableReader> readers(settings.samples(10) * settings.runs);
    for (TableReader& reader : readers) {
        reader.started_ns = std::chrono::duration<double, std::nano>(
                                std::chrono::system_clock::now().time_since_epoch())
                                .count();
        reader.process =
            table_peer(world, vendor, {"sub", "--durability", "transient_local", "--stay"});
        std::this_thread::sleep_for(370ms);
    }
    std::this_thread::sleep_for(table_watch);
    std::vector<double> times(readers.size());
    std::ranges::transform(readers, times.begin(), &TableReader::time_to_state);
    if (settings.verbose) say(fmt::format("  {:.0f} ms", fmt::join(times, " ")));
    return percentile(times, 90);
}

std::unique_ptr<test::Process> table_writer(const World& world, Vendor vendor, Words options) {
    options.insert(options.begin(), {"pub", "--autodispose", "no"});
    auto writer = table_peer(world, vendor, std::move(options));
    writer->write_line("wait_acks");
    need_line(*writer, "ACKED");
    return writer;
}

double table_from_live_writer(const Settings& settings, Vendor vendor) {
    const World world(settings.directory);
    const auto writer = table_writer(world,
                                     vendor,
                                     {"--durability",
                                      "transient_local",
                                      "--wait-matched",
                                      "0",
                                      "--start-seq",
                                      "1",
                                      "--ops",
                                      "w1 w2 w3 w4 w5 w1"});
    return join_table(settings, world, vendor);
}

double table_from_daemon(const Settings& settings, Vendor vendor) {
    World world(settings.directory, {.history = "history: keep_last"});
    world.start_daemon();
    // As durabilityd-plain-dds(7) advises for each vendor.
    const char* durability = vendor == Vendor::cyclone ? "persistent" : "transient_local";
    const auto write = [&](const char* first, const char* operations) {
        return table_writer(world,
                            vendor,
                            {"--durability",
                             durability,
                             "--wait-matched",
                             "1",
                             "--start-seq",
                             first,
                             "--ops",
                             operations});
    };
    const auto ended = write("1", "w1 w2 w3 w4 w5");
    ended->write_line("exit");
    need_end(*ended);
    const auto live = write("6", "w1");
    return join_table(settings, world, vendor);
}

}  // namespace

Lines small_table(const Settings& settings) {
    Lines lines;
    for (const Vendor vendor : {Vendor::cyclone, Vendor::fastdds}) {
        const double theirs = table_from_live_writer(settings, vendor);
        const double ours = table_from_daemon(settings, vendor);
        lines.push_back(
            {"R8",
             fmt::format(
                 "a late {} reader beside a live writer, start to the right state of 5 keys, p90",
                 name(vendor)),
             fmt::format("live TRANSIENT_LOCAL writer {:.0f} ms", theirs),
             fmt::format("{:.0f} ms", ours),
             fmt::format("{:.2f}", theirs / ours),
             fmt::format("{:.0f} ms more at most", table_allowance_ms),
             at_most(ours, theirs + table_allowance_ms)});
    }
    return lines;
}

}  // namespace durability::bench
