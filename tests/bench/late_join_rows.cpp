// P5, P6 and P12: readers that come after the writer has gone, against the same vendor's living
// writer.
#include "numbers.hpp"
#include "rows.hpp"
#include "world.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::bench {
namespace {

struct Case {
    std::string_view row;
    Vendor vendor;
    std::uint32_t count;
    std::uint32_t size;
    double target;             // times as fast as the living writer, to the last sample
    std::uint32_t readers{1};  // at once
    Words peer_options{};
};

struct Joins {
    std::vector<double> first_ms;
    std::vector<double> last_ms;
    std::vector<double> joined_ms;
    void add(const Reading& reading) {
        first_ms.push_back(reading.first_ms);
        last_ms.push_back(reading.last_ms);
        joined_ms.push_back(reading.joined_ms);
    }
};

// Stands for a timeout, and is a lower bound of the real time.
constexpr double given_up_ms = std::chrono::milliseconds(living_patience).count();

// The same vendor's own writer, alive.
Reading join_living(const Settings& settings, const Case& what, std::uint32_t count) {
    // Over TCP, a third of all pairs of stock peers never deliver to each other.
    const int attempts = what.peer_options.empty() ? 1 : 10;
    for (int attempt = 0; attempt < attempts; ++attempt) {
        World world(settings.directory);
        world.add_peer_options(what.peer_options);
        const auto living = world.living_writer(what.vendor, count, what.size);
        const auto timeout = living_patience / attempts;
        if (const auto read = world.join_living(what.vendor, count, what.readers, timeout))
            return *read;
    }
    return {given_up_ms, given_up_ms, given_up_ms, 0};
}

Lines measure(const Settings& settings, const Case& what) {
    const std::uint32_t count = settings.samples(what.count);
    World ours_world(settings.directory);
    ours_world.add_peer_options(what.peer_options);
    ours_world.start_daemon();
    ours_world.leave_history(what.vendor, count, what.size);

    Joins theirs;
    Joins ours;
    for (std::size_t i = 0; i < settings.runs; ++i) {
        // What did not happen in time is not waited for again.
        const bool gave_up = i > 0 && theirs.last_ms.back() >= given_up_ms;
        theirs.add(gave_up ? Reading{given_up_ms, given_up_ms, given_up_ms, 0}
                           : join_living(settings, what, count));
        ours.add(ours_world.join_late(what.vendor, count, what.readers));
        if (settings.verbose) {
            const std::string reference =
                theirs.last_ms.back() >= given_up_ms
                    ? "timed out"
                    : fmt::format(
                          "{:.1f} / {:.1f} ms", theirs.first_ms.back(), theirs.last_ms.back());
            say(fmt::format("  {} of {} B: {}, ours {:.1f} / {:.1f} ms",
                            count,
                            what.size,
                            reference,
                            ours.first_ms.back(),
                            ours.last_ms.back()));
        }
    }
    ours_world.stop_daemon();

    const std::string row(what.row);
    const std::string readers =
        what.readers == 1 ? fmt::format("{} reader", name(what.vendor))
                          : fmt::format("{} {} readers at once", what.readers, name(what.vendor));
    const std::string workload = fmt::format("late join{}, {}, {} of {} B",
                                             what.peer_options.empty() ? "" : " over TCP",
                                             readers,
                                             grouped(count),
                                             grouped(what.size));
    const auto line = [&](const char* until, double reference, double own, double target) {
        const bool timed_out = reference >= given_up_ms;
        return Line{row,
                    workload + until,
                    timed_out
                        ? fmt::format("living writer timed out after {} s", living_patience.count())
                        : fmt::format("living writer {} ms", grouped(reference, 1)),
                    fmt::format("{} ms", grouped(own, 1)),
                    timed_out ? "-" : fmt::format("{:.2f}", reference / own),
                    fmt::format("{:.1f} times as fast", target),
                    at_least(reference / own, target)};
    };
    // The target of P6 holds for every run.
    if (row == "P6") {
        return {line(", match to last, our slowest run",
                     median(theirs.last_ms),
                     std::ranges::max(ours.last_ms),
                     what.target)};
    }
    Lines lines{line(", match to last", median(theirs.last_ms), median(ours.last_ms), what.target)};
    // Fast DDS 3 delays its announcements by 100 ms (fact sheet 2.1). With its own writer that time
    // precedes the reader's match, and with the daemon it follows the match.
    if (what.vendor == Vendor::fastdds && what.count == 1)
        lines.push_back(line(
            ", creation to last", median(theirs.joined_ms), median(ours.joined_ms), what.target));
    return lines;
}

// Milliseconds from the match to the first sample. A Fast DDS reader would ask in its own time.
double first_sample_ms(const Settings& settings, std::uint32_t count) {
    World world(settings.directory);
    world.start_daemon();
    world.leave_history(Vendor::cyclone, count, 100);
    std::vector<double> times;
    for (std::size_t i = 0; i < 3 * settings.runs; ++i)
        times.push_back(world.join_late(Vendor::cyclone, count).first_ms);
    world.stop_daemon();
    return median(times);
}

Line first_sample_line(const Settings& settings) {
    const std::uint32_t count = settings.samples(100'000);
    const double of_few = first_sample_ms(settings, std::max(count / 100, 1U));
    const double of_many = first_sample_ms(settings, count);
    return {"P5",
            fmt::format("late join, Cyclone reader, {} of 100 B, match to first", grouped(count)),
            fmt::format("of a hundredth as many {:.1f} ms", of_few),
            fmt::format("{:.1f} ms, {:.1f} times as long", of_many, of_many / of_few),
            fmt::format("{:.2f}", of_few / of_many),
            "2 times as long at most",
            at_most(of_many / of_few, 2)};
}

Lines measure_all(const Settings& settings, const std::vector<Case>& cases) {
    Lines lines;
    for (const Case& what : cases) {
        const Lines measured = measure(settings, what);
        lines.insert(lines.end(), measured.begin(), measured.end());
    }
    return lines;
}

}  // namespace

Lines late_join_cyclone(const Settings& settings) {
    Lines lines = measure_all(settings,
                              {{"P5", Vendor::cyclone, 10'000, 100, 2.0},
                               {"P5", Vendor::cyclone, 100'000, 100, 5.0},
                               {"P5", Vendor::cyclone, 10'000, 1024, 4.0},
                               {"P5", Vendor::cyclone, 100'000, 1024, 8.0},
                               {"P5", Vendor::cyclone, 2'000, 16 * 1024, 2.0},
                               {"P5", Vendor::cyclone, 50, 1024 * 1024, 2.0}});
    lines.push_back(first_sample_line(settings));
    return lines;
}

Lines late_join_map(const Settings& settings, std::string_view row, double target) {
    const std::uint32_t size = settings.samples(16'000'000);
    return measure_all(
        settings, {{row, Vendor::cyclone, 1, size, target}, {row, Vendor::fastdds, 1, size, 1.5}});
}

Lines late_join_over_tcp(const Settings& settings) {
    const Words large_data{"--transport", "large_data"};
    return measure_all(
        settings,
        {{"R4", Vendor::fastdds, 1, settings.samples(16'000'000), 1.0, 1, large_data},
         {"R4", Vendor::fastdds, 10'000, 1024, 1.0, 1, large_data}});
}

Lines late_join_four(const Settings& settings) {
    return measure_all(settings, {{"P12", Vendor::cyclone, 100'000, 100, 4.0, 4}});
}

Lines late_join_fastdds(const Settings& settings) {
    return measure_all(settings,
                       {{"P6", Vendor::fastdds, 10'000, 100, 2.5},
                        {"P6", Vendor::fastdds, 100'000, 100, 2.5},
                        {"P6", Vendor::fastdds, 10'000, 1024, 2.5},
                        {"P6", Vendor::fastdds, 100'000, 1024, 2.5}});
}

}  // namespace durability::bench
