// The launches of a played day: the nodes that the plan started together, and that ran side by
// side.
#pragma once

#include "sim/days/timeline.hpp"

#include <cstddef>
#include <set>

namespace durability::test::days {

class Launches {
  public:
    Launches(const Plan& plan, const Timeline& timeline) : plan_(plan), timeline_(timeline) {}

    // The node's launch had several processes in the daemon's sight, and none is left at `time`.
    [[nodiscard]] bool has_ended(std::size_t node, Duration time) const;
    // The node was started alone, or the daemon has seen a process of its launch that outlives
    // `period`.
    [[nodiscard]] bool lasts(std::size_t node, const Period& period) const;
    [[nodiscard]] bool is_alone(std::size_t node) const { return members(node, false).size() == 1; }

  private:
    // `is_seen`: only those that ran side by side for long enough while the daemon was up.
    [[nodiscard]] std::set<std::size_t> members(std::size_t node, bool is_seen) const;
    [[nodiscard]] bool ran_together(std::size_t one, std::size_t other, bool is_seen) const;

    const Plan& plan_;
    const Timeline& timeline_;
};

}  // namespace durability::test::days
