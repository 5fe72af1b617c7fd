// Plays a scenario of the model oracle (tests/oracle) with the real daemon and stock peers.
#pragma once

#include "oracle/outcome.hpp"

#include <string>

namespace durability::interop {

struct Played {
    oracle::Outcome outcome;
    std::string logs;  // of the daemon and the readers, if the outcome has a fault
};

// The scenario must be one for Stage::stock_peers. A restart that stock peers cannot play becomes a
// new program in it. Throws std::runtime_error if a process fails.
[[nodiscard]] Played play_with_peers(oracle::Scenario& scenario);

}  // namespace durability::interop
