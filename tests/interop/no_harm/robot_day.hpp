// A seeded day of a robot and a laptop. The steps depend on the settings alone, and each waits for
// the messages that live publishers owe, so two runs differ only in what a daemon adds.
#pragma once

#include "scenario.hpp"

namespace durability::interop::no_harm {

struct DaySettings {
    std::uint32_t seed{};
    // One vendor a day: across vendors, discovery timing decides whether a volatile reader gets
    // history.
    Vendor vendor{};
    bool has_crashes{};
    Words confinement;  // of the robot's nodes
};

// Values are numbers that rise through the day.
struct Reception {
    std::string subscriber;
    std::vector<int> values;
    // The last values of the crashed publishers that this subscriber could have heard.
    std::vector<int> allowed_extras;
    // How many values live publishers had latched at the start. These arrive in no defined order.
    std::size_t history{};
};

// Appends a line to `steps` for each step. A day with crashes ends with one that a daemon must
// cover.
std::vector<Reception> run_day(Site& site, const DaySettings& settings, std::string& steps);

}  // namespace durability::interop::no_harm
