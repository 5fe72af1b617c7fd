// What the daemon says on /diagnostics. Pure.
#pragma once

#include "model/status.hpp"
#include "service/ros/diagnostics_writer.hpp"

#include <string>
#include <vector>

namespace durability::service {

// Two entries, whose names stay the same so that an aggregator sees a warning end: the daemon's
// health, and the crashed nodes that it stands in for.
[[nodiscard]] std::vector<Diagnostic> diagnose(const DomainStatus& domain, const std::string& host);

}  // namespace durability::service
