// Makes the scenario of a seed. The same seed gives the same scenario on every platform.
#pragma once

#include "oracle/scenario.hpp"

namespace oracle {

enum class Stage : std::uint8_t {
    simulator,
    // One host, a clean network, no security, short pauses, no lifespans, writers that restart
    // without their database, and a daemon that restarts at once.
    stock_peers
};

[[nodiscard]] Scenario generate(std::uint64_t seed, Stage stage);

}  // namespace oracle
