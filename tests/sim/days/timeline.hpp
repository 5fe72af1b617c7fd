// The steps of a played day, indexed by subject: when each thing existed or happened.
#pragma once

#include "sim/days/plan.hpp"

#include <algorithm>
#include <array>
#include <vector>

namespace durability::test::days {

// Later than the end of any day, and safe to add to.
inline constexpr Duration never = 1'000h;

struct Period {
    Duration from{never};
    Duration to{never};
    [[nodiscard]] bool overlaps(const Period& other) const {
        return from <= other.to && other.from <= to;
    }
    [[nodiscard]] bool contains(const Period& other) const {
        return from <= other.from && other.to <= to;
    }
};

[[nodiscard]] inline bool any_overlaps(const std::vector<Period>& periods, const Period& period) {
    return std::ranges::any_of(periods, [&](const Period& one) { return one.overlaps(period); });
}

// A publisher or a subscriber.
struct EndpointLife {
    RosNodeChoice node;
    std::string topic;
    RosQos qos;
    Period life{};
    Duration node_started{};
    bool crashed{false};                  // at life.to
    std::vector<std::size_t> messages{};  // that it published, in order
    std::size_t process{0};               // an index of Plan::nodes
};

struct Timeline {
    Timeline(const Plan& plan, const std::vector<Step>& steps);

    std::vector<EndpointLife> publishers;
    std::vector<EndpointLife> subscribers;
    std::vector<Period> processes;    // by node
    std::vector<Duration> published;  // by message; `never` if a tool gave up waiting
    std::vector<Period> link_down;
    std::array<std::vector<Period>, host_count> daemon_down;  // all day on a host without a daemon
};

}  // namespace durability::test::days
