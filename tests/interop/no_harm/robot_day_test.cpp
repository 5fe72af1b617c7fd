// Runs a day with and without the daemon, and compares what each subscriber receives.
#include "robot_day.hpp"

#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <future>

namespace durability::interop::no_harm::robot_day_test {
namespace {

// Leaves out each allowed extra that arrived once and before any newer value.
std::vector<int> without_crash_cover(const Reception& reception) {
    std::vector<int> rest;
    int newest = 0;
    for (const int value : reception.values) {
        if (value <= newest || std::ranges::count(reception.allowed_extras, value) == 0)
            rest.push_back(value);
        newest = std::max(newest, value);
    }
    return rest;
}

std::vector<int> with_sorted_history(std::vector<int> values, std::size_t history) {
    std::sort(values.begin(),
              values.begin() + static_cast<std::ptrdiff_t>(std::min(history, values.size())));
    return values;
}

void compare_day(const DaySettings& settings) {
    std::string steps;
    const auto compare = [&](Site& site) {
        auto baseline = std::async(std::launch::async, [&] {
            Site plain;
            std::string same_steps;
            return run_day(plain, settings, same_steps);
        });
        site.robot.start_daemon();
        const std::vector<Reception> with = run_day(site, settings, steps);
        const std::vector<Reception> without = baseline.get();
        std::size_t compared = 0;
        for (std::size_t i = 0; i < without.size(); ++i) {
            const Reception& plain = without[i];
            expect(
                with_sorted_history(without_crash_cover(with.at(i)), plain.history) ==
                    with_sorted_history(plain.values, plain.history),
                fmt::format("{} gets {} as without the daemon and at most {} more, but got {}\n{}",
                            plain.subscriber,
                            plain.values,
                            plain.allowed_extras,
                            with[i].values,
                            steps));
            compared += plain.values.size();
        }
        expect(compared >= 10, "the day delivers enough messages to compare");
    };
    run_once(compare);
}

TEST_CASE("a Cyclone DDS day without crashes is the same with the daemon", "[days]") {
    compare_day({1, Vendor::cyclone, false, {}});
}

TEST_CASE("a Fast DDS day with crashes gains only last values", "[days][cpu:50]") {
    compare_day({2, Vendor::fastdds, true, {}});
}

TEST_CASE("a confined Cyclone DDS day with crashes gains only last values", "[days]") {
    compare_day({3, Vendor::cyclone, true, {"localhost_range"}});
}

}  // namespace
}  // namespace durability::interop::no_harm::robot_day_test
