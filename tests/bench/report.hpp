// What a run of the benchmarks ends with: tables for people, JSON for programs, and a picture.
#pragma once

#include "curves.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace durability::bench {

// How far a figure is from its target: 1 meets it, 0.5 is half of the way there, more is better.
// A target may also be "nothing got lost", which is 1 or 0.
struct Line {
    std::string row;
    std::string workload;
    std::string reference;
    std::string ours;
    std::string ratio;
    std::string target;
    double attained{0};
};

[[nodiscard]] inline double at_least(double ours, double target) {
    return ours / target;
}
[[nodiscard]] inline double at_most(double ours, double target) {
    return ours > 0 ? target / ours : 1;
}

// A row of the benchmark: measures and answers the lines it stands for.
using Lines = std::vector<Line>;

struct Report {
    std::string date;
    std::string command;
    std::string machine;  // processors, memory
    std::string system;   // kernel, distribution
    std::vector<std::pair<std::string, std::string>> versions;
    std::size_t runs{};
    std::uint32_t divisor{};
    Lines lines{};
    Curves curves{};
};

// Fills in all but lines and curves.
[[nodiscard]] Report new_report(const Settings& settings, std::string command);

// Markdown, to stdout.
void print(const Report& report);
[[nodiscard]] std::string to_json(const Report& report);
// SVG, for light and dark backgrounds.
[[nodiscard]] std::string to_picture(const Report& report);

// What happens now, to stderr, so that the tables alone can go into a file.
void say(std::string_view what);

}  // namespace durability::bench
