// Measures the daemon against stock DDS implementations on the same machine in the same run, and
// prints Markdown tables. Figures are medians; targets are goals and never fail the run, but what
// is lost or late beyond its deadline does.
#include "rows.hpp"

#include "support/netns.hpp"

#include <fmt/format.h>

#include <exception>
#include <fstream>
#include <functional>

namespace durability::bench {
namespace {

template <class Measured>
struct Named {
    std::string name;
    std::function<Measured(const Settings&)> measure;
};

const std::vector<Named<Lines>>& rows() {
    static const std::vector<Named<Lines>> all{{"P1", ingest},
                                               {"P1b", ingest_batched},
                                               {"P2", ingest_large},
                                               {"P3", ingest_beside_reader},
                                               {"P4", ingest_durable},
                                               {"P5", late_join_cyclone},
                                               {"P6", late_join_fastdds},
                                               {"P7", recovery},
                                               {"P8", memory},
                                               {"P9", disk},
                                               {"P10", latency},
                                               {"P11", rest},
                                               {"P12", late_join_many},
                                               {"R1", map_with_small_buffers},
                                               {"R2", map_with_loss},
                                               {"R3", live_map},
                                               {"R4", late_join_over_tcp},
                                               {"R5", map_over_a_link},
                                               {"R6", large_launch},
                                               {"R7", repeated_launches},
                                               {"R8", small_table},
                                               {"R9", many_topics},
                                               {"R10", many_readers},
                                               {"R11", memory_for_map},
                                               {"R12", growth},
                                               {"R13", status_pause},
                                               {"R14", map_page},
                                               {"I1", commands_among_topics},
                                               {"I2", commands_on_a_map},
                                               {"I3", library_serve},
                                               {"I4", client_headers},
                                               {"I5", second_daemon},
                                               {"S1", ingest_secured},
                                               {"W1", wear}};
    return all;
}

const std::vector<Named<Curve>>& curves() {
    static const std::vector<Named<Curve>> all{
        {"C1", curve_of_samples}, {"C2", curve_of_topics}, {"C3", curve_of_readers}};
    return all;
}

int run(const Settings& settings, Report report) {
    int status = 0;
    for (const auto& row : rows()) {
        if (!settings.wants(row.name, Settings::Kind::row)) continue;
        say(row.name + " ...");
        try {
            const Lines measured = row.measure(settings);
            report.lines.insert(report.lines.end(), measured.begin(), measured.end());
        } catch (const std::exception& error) {
            say(fmt::format("{} failed: {}", row.name, error.what()));
            report.lines.push_back({row.name, "failed", "", "", "", "", 0});
            status = 1;
        }
    }
    for (const auto& curve : curves()) {
        if (!settings.wants(curve.name, Settings::Kind::curve)) continue;
        say(curve.name + " ...");
        report.curves.push_back(curve.measure(settings));
        if (report.curves.back().failure.empty()) continue;
        say(fmt::format("{} failed at {}", curve.name, report.curves.back().failure));
        status = 1;
    }
    print(report);
    if (settings.report.empty()) return status;
    std::ofstream(settings.report + ".json") << to_json(report);
    std::ofstream(settings.report + ".svg") << to_picture(report);
    say(fmt::format("This report is in {0}.json and {0}.svg.", settings.report));
    return status;
}

}  // namespace
}  // namespace durability::bench

int main(int argc, char** argv) {
    using namespace durability::bench;
    std::vector<std::string> names;
    for (const auto& row : rows())
        names.push_back(row.name);
    for (const auto& curve : curves())
        names.push_back(curve.name);
    const Settings settings = parse_settings(argc, argv, names);
    durability::test::enter_private_network();
    std::string command = "tools/bench";
    for (int i = 1; i < argc; ++i)
        command += fmt::format(" {}", argv[i]);
    return run(settings, new_report(settings, std::move(command)));
}
