// The text that explains a failed day.
#pragma once

#include "sim/days/oracle.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::test::days {

[[nodiscard]] std::string_view fault_name(Fault fault);

// The steps with their times, then each subscriber's findings and its messages in both runs.
// Empty without findings.
[[nodiscard]] std::string report(const Plan& plan,
                                 const Trace& without,
                                 const Trace& with,
                                 const std::vector<Finding>& findings);

}  // namespace durability::test::days
