// Which schedules made at random are played: usually the first ones; others by DURABILITYD_SIM_SEED
// and DURABILITYD_SIM_RUNS.
#pragma once

#include <catch2/catch.hpp>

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
    std::vector<std::uint64_t> seeds(
        number_from_environment("DURABILITYD_SIM_RUNS", is_chosen ? 1 : usual));
    std::iota(seeds.begin(), seeds.end(), number_from_environment("DURABILITYD_SIM_SEED", 1));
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
