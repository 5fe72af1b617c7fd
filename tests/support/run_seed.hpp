// The seed of a random test that plays one schedule per run.
#pragma once

#include <catch2/catch.hpp>

#include <cstdint>
#include <cstdlib>
#include <random>

namespace durability::test {

// From --rng-seed; else a new one with DURABILITYD_FRESH_SEEDS, as in `tools/test --all`; else 1.
inline std::uint32_t run_seed() {
    if (Catch::rngSeed() != 0) return Catch::rngSeed();
    return std::getenv("DURABILITYD_FRESH_SEEDS") == nullptr ? 1 : std::random_device{}();
}

}  // namespace durability::test
