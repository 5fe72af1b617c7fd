// Scenarios with stock peers wait most of the time, so several run at once.
#pragma once

#include "sim/schedules.hpp"

#include <algorithm>
#include <atomic>
#include <thread>
#include <vector>

namespace durability::interop {

// Calls `play` for each run, on several threads. It must not throw.
template <class Run, class Play>
void side_by_side(std::vector<Run>& runs, const Play& play) {
    const std::size_t at_once = test::number_from_environment("DURABILITYD_AT_ONCE", 12);
    std::atomic<std::size_t> next{0};
    const auto work = [&] {
        for (std::size_t index = next++; index < runs.size(); index = next++)
            play(runs[index]);
    };
    std::vector<std::jthread> threads(at_once);
    std::ranges::generate(threads, [&] { return std::jthread(work); });
}

}  // namespace durability::interop
