// Text for people: the trace of one scenario.
#pragma once

#include "oracle/judge.hpp"

#include <string>
#include <string_view>

namespace oracle {

[[nodiscard]] std::string_view name(Flaw flaw);
[[nodiscard]] std::string_view name(Cause cause);

// One line for each fault; empty without one.
[[nodiscard]] std::string faults(const Findings& findings);
// The QoS, the steps, what each reader received, the store, and the findings.
[[nodiscard]] std::string trace(const Scenario& scenario,
                                const Outcome& outcome,
                                const Findings& findings);

}  // namespace oracle
