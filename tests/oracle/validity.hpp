// Which scenarios a player can play and the model can judge.
#pragma once

#include "oracle/scenario.hpp"

#include <set>
#include <string_view>
#include <utility>

namespace oracle {

// What runs after some steps of a scenario.
class RunState {
  public:
    explicit RunState(const Scenario& scenario) : scenario_(scenario) {}

    // Applies the step. False: it is impossible now, such as a write of an ended writer.
    [[nodiscard]] bool apply(const Step& step);
    [[nodiscard]] bool has_outage() const {
        return !stopped_daemons_.empty() || is_withdrawn_ || is_link_down_;
    }

  private:
    [[nodiscard]] bool apply(const Operation& operation);
    [[nodiscard]] bool has_daemon(std::size_t which) const;

    const Scenario& scenario_;
    std::set<std::size_t> live_writers_;
    std::set<std::pair<std::size_t, int>> registered_;  // writer and key
    std::set<std::size_t> stopped_daemons_;
    bool is_second_removed_{false};
    bool is_withdrawn_{false};
    bool is_link_down_{false};
};

// Empty for a valid scenario. Endpoints and operations must be numbered in the order of the steps.
[[nodiscard]] std::string_view why_invalid(const Scenario& scenario);

}  // namespace oracle
