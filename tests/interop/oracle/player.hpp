// Plays a scenario of the model oracle (tests/oracle) with the real daemon and stock peers.
#pragma once

#include "oracle/outcome.hpp"

#include <string>

namespace durability::interop {

struct Played {
    oracle::Outcome outcome;
    std::string logs;  // of the daemon and the readers, if the outcome has a fault
};

// The scenario must be one for Stage::stock_peers. Throws std::runtime_error if a process fails.
[[nodiscard]] Played play_with_peers(const oracle::Scenario& scenario);

}  // namespace durability::interop
