// Plays a scenario of the model oracle (tests/oracle) with the real daemon and stock peers.
#pragma once

#include "oracle/outcome.hpp"

namespace durability::interop {

// The scenario must be one for Stage::stock_peers. Throws std::runtime_error if a process fails.
[[nodiscard]] oracle::Outcome play_with_peers(const oracle::Scenario& scenario);

}  // namespace durability::interop
