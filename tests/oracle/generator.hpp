// Makes the scenario of a seed. The same seed gives the same scenario on every platform.
#pragma once

#include "oracle/scenario.hpp"

namespace oracle {

enum class Stage : std::uint8_t {
    simulator,
    // One or two hosts without loss, no security, short pauses, no lifespans, and writers that
    // restart without their database.
    stock_peers
};

[[nodiscard]] Scenario generate(std::uint64_t seed, Stage stage);

}  // namespace oracle
