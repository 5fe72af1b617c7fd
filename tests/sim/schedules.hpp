// Which seeds a generator plays: usually the first ones. tests/README.md has the variables that
// choose others.
#pragma once

#include <catch2/catch.hpp>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <vector>

namespace durability::test {

inline std::uint64_t number_from_environment(const char* variable, std::uint64_t otherwise) {
    const char* text = std::getenv(variable);
    return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

inline std::vector<std::uint64_t> chosen_seeds(std::uint64_t usual) {
    const bool is_chosen = std::getenv("DURABILITYD_SIM_SEED") != nullptr;
    const std::uint64_t limited =
        std::min(usual, number_from_environment("DURABILITYD_SIM_LIMIT", usual));
    std::vector<std::uint64_t> seeds(
        number_from_environment("DURABILITYD_SIM_RUNS", is_chosen ? 1 : limited));
    const std::uint64_t start = number_from_environment("DURABILITYD_SIM_START", 1);
    std::iota(seeds.begin(), seeds.end(), number_from_environment("DURABILITYD_SIM_SEED", start));
    return seeds;
}

// `play` plays the schedule of a seed, and says what went wrong; empty: nothing.
template <class Play>
void run_schedules(std::uint64_t usual, const Play& play) {
    for (const std::uint64_t seed : chosen_seeds(usual)) {
        INFO("DURABILITYD_SIM_SEED=" << seed);
        CHECK(play(seed) == "");
    }
}

}  // namespace durability::test
