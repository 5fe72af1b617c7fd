// The launches of a played day: the nodes that the plan started together, and that ran side by
// side; their launchers; and the companions of the nodes that were started alone.
#pragma once

#include "sim/days/timeline.hpp"

#include <cstddef>
#include <optional>
#include <set>

namespace durability::test::days {

class Launches {
  public:
    Launches(const Plan& plan, const Timeline& timeline) : plan_(plan), timeline_(timeline) {}

    // The daemon has seen enough to know that the publisher's cover has ended before `time`.
    [[nodiscard]] bool has_ended(const EndpointLife& publisher, Duration time) const;
    // It has seen enough to know that the cover outlasts `period`.
    [[nodiscard]] bool lasts(const EndpointLife& publisher, const Period& period) const;
    // Another process of the node's launch, or its launcher, runs until the end of `period`.
    [[nodiscard]] bool runs_on(std::size_t node, const Period& period, bool is_seen) const;
    // No other process of its launch can have lasted until shortly before its end.
    [[nodiscard]] bool is_alone(std::size_t node) const {
        return have_all_passed(members(node, false), node, true);
    }

    // `is_seen`: only those that ran side by side for long enough while the daemon was up.
    [[nodiscard]] std::optional<std::size_t> launcher(std::size_t node, bool is_seen) const;
    [[nodiscard]] std::set<std::size_t> companions(std::size_t node, bool is_seen) const;
    [[nodiscard]] bool has_crashed(std::size_t node) const;

  private:
    [[nodiscard]] std::set<std::size_t> members(std::size_t node, bool is_seen) const;
    [[nodiscard]] bool ran_together(std::size_t one, std::size_t other, bool is_seen) const;
    [[nodiscard]] bool ran_during(std::size_t node, const Period& period, bool is_seen) const;
    // Whether `other` exited cleanly long before the node's end. `is_seen`: and the daemon knows.
    [[nodiscard]] bool has_passed(std::size_t other, std::size_t node, bool is_seen) const;
    [[nodiscard]] bool have_all_passed(const std::set<std::size_t>& others,
                                       std::size_t node,
                                       bool is_seen) const;
    // Whether the end of the launcher leaves the publisher covered.
    [[nodiscard]] bool spares(std::size_t parent,
                              const EndpointLife& publisher,
                              bool is_seen) const;

    const Plan& plan_;
    const Timeline& timeline_;
};

}  // namespace durability::test::days
