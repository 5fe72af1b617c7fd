// Plays a planned day in a simulated world, and records what each subscriber receives.
#pragma once

#include "sim/days/plan.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace durability::test::days {

struct Reception {
    Duration at{};
    RosMessage message;
    std::optional<std::size_t>
        daemon{};  // the host of the daemon that sent the message, if one did
    friend bool operator==(const Reception&, const Reception&) = default;
};

struct Trace {
    // The steps as they happened: waiting tools publish and exit when they have a subscriber.
    std::vector<Step> steps;
    std::vector<std::vector<Reception>> received;  // by subscriber
    std::set<std::string> unverified_orders{};     // the topics of OrderUnverified events
    std::set<std::string> overheard_resends{};     // of those that concern a VOLATILE subscriber
    friend bool operator==(const Trace&, const Trace&) = default;
};

[[nodiscard]] Trace play_without_daemons(const Plan& plan);
[[nodiscard]] Trace play_with_daemons(const Plan& plan, const Config& config);

}  // namespace durability::test::days
