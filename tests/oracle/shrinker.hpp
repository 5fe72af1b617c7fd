// Reduces a failing scenario to what its fault needs.
#pragma once

#include "oracle/scenario.hpp"

#include <functional>

namespace oracle {

using FaultTest = std::function<bool(const Scenario&)>;

// Removes steps, endpoints and QoS as long as `has_fault` holds, which is asked only about valid
// scenarios. The remaining steps keep their times, and the scenario keeps its length.
[[nodiscard]] Scenario shrink(Scenario scenario, const FaultTest& has_fault);

}  // namespace oracle
