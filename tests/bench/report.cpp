#include "report.hpp"

#include "numbers.hpp"

#include "support/machine.hpp"
#include "support/places.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdio>

namespace durability::bench {
namespace {

using Json = nlohmann::ordered_json;
using Cells = std::vector<std::string>;

std::string verdict(double attained, double wanted) {
    return attained >= wanted ? "yes" : fmt::format("**no** ({:.2f})", attained);
}

// Columns are as wide as people see them: µ is one character and two octets.
std::size_t width_of(const std::string& text) {
    return static_cast<std::size_t>(std::ranges::count_if(
        text, [](char octet) { return (static_cast<unsigned char>(octet) & 0xc0U) != 0x80U; }));
}

void print_table(const std::vector<Cells>& table) {
    std::vector<std::size_t> widths(table.front().size());
    for (const Cells& row : table) {
        for (std::size_t i = 0; i < row.size(); ++i)
            widths[i] = std::max(widths[i], width_of(row[i]));
    }
    for (std::size_t n = 0; n < table.size(); ++n) {
        for (std::size_t i = 0; i < widths.size(); ++i)
            fmt::print("| {}{:{}} ", table[n][i], "", widths[i] - width_of(table[n][i]));
        fmt::print("|\n");
        if (n != 0) continue;
        for (const std::size_t width : widths)
            fmt::print("|{:-<{}}", "", width + 2);
        fmt::print("|\n");
    }
}

void print_lines(const Lines& lines) {
    std::vector<Cells> table{
        {"row", "workload", "reference", "ours", "ratio", "target", "met", "half of it met"}};
    for (const Line& line : lines) {
        table.push_back({line.row,
                         line.workload,
                         line.reference,
                         line.ours,
                         line.ratio,
                         line.target,
                         verdict(line.attained, 1.0),
                         verdict(line.attained, 0.5)});
    }
    print_table(table);
}

std::string figure(const std::optional<double>& value) {
    if (!value) return "-";
    return grouped(*value, *value < 100 ? 2 : 0);
}

void print_curve(const Curve& curve) {
    fmt::print("\n{}: {}. {}\nIn brackets the reference. {}.\n\n",
               curve.name,
               curve.axis,
               curve.constant,
               curve.reference);
    std::vector<Cells> table{{curve.axis}};
    for (const Measure& one : measures)
        table.front().push_back(fmt::format("{}, {}", one.title, one.unit));
    for (const Point& point : curve.points) {
        Cells row{grouped(point.at)};
        for (const Measure& one : measures) {
            row.push_back(fmt::format(
                "{} ({})", figure(point.ours.*one.value), figure(point.reference.*one.value)));
        }
        table.push_back(std::move(row));
    }
    print_table(table);
}

Json figures_json(const Figures& figures) {
    Json json;
    for (const Measure& one : measures) {
        const auto& value = figures.*one.value;
        json[std::string(one.key)] = value ? Json(*value) : Json();
    }
    return json;
}

// "durabilityd 1.0.0" -> "1.0.0"
std::string own_version() {
    const std::string text = test::version_of(test::program_path("durabilityd"));
    return text.substr(text.rfind(' ') + 1);
}

}  // namespace

Report new_report(const Settings& settings, std::string command) {
    return {.date = test::date_now(),
            .command = std::move(command),
            .machine = test::machine(),
            .system = test::operating_system(),
            .versions = {{"durabilityd", own_version()},
                         {"Cyclone DDS", BENCH_CYCLONE_VERSION},
                         {"Fast DDS", BENCH_FASTDDS_VERSION}},
            .runs = settings.runs,
            .divisor = settings.divisor};
}

void print(const Report& report) {
    if (!report.lines.empty()) print_lines(report.lines);
    for (const Curve& curve : report.curves)
        print_curve(curve);
    std::fflush(stdout);
}

std::string to_json(const Report& report) {
    Json json{{"date", report.date},
              {"command", report.command},
              {"machine", report.machine},
              {"system", report.system},
              {"versions", Json::object()},
              {"runs", report.runs},
              {"divisor", report.divisor},
              {"rows", Json::array()},
              {"curves", Json::array()}};
    for (const auto& [program, version] : report.versions)
        json["versions"][program] = version;
    for (const Line& line : report.lines) {
        json["rows"].push_back({{"row", line.row},
                                {"workload", line.workload},
                                {"reference", line.reference},
                                {"ours", line.ours},
                                {"ratio", line.ratio},
                                {"target", line.target},
                                {"attained", line.attained}});
    }
    for (const Curve& curve : report.curves) {
        Json points = Json::array();
        for (const Point& point : curve.points) {
            points.push_back({{"at", point.at},
                              {"ours", figures_json(point.ours)},
                              {"reference", figures_json(point.reference)}});
        }
        json["curves"].push_back({{"name", curve.name},
                                  {"axis", curve.axis},
                                  {"constant", curve.constant},
                                  {"reference", curve.reference},
                                  {"failure", curve.failure},
                                  {"points", points}});
    }
    return json.dump(2) + "\n";
}

void say(std::string_view what) {
    fmt::print(stderr, "{}\n", what);
}

}  // namespace durability::bench
