// Assertions for scenarios. They throw, because Catch2's macros work on the main thread only.
#pragma once

#include "support/wait_until.hpp"

#include <chrono>
#include <stdexcept>
#include <string>
#include <thread>

namespace durability::interop::no_harm {

// Longer than the longest lease that a scenario waits for.
inline constexpr std::chrono::seconds longest_wait{45};

inline void expect(bool holds, const std::string& expectation) {
    if (!holds) throw std::runtime_error("expected: " + expectation);
}

template <class Condition>
void await(Condition condition, const std::string& expectation) {
    // Some conditions start a process, so they are polled at a low rate.
    const auto poll = [&] {
        if (condition()) return true;
        std::this_thread::sleep_for(std::chrono::milliseconds{50});
        return false;
    };
    expect(test::wait_until(poll, longest_wait), expectation);
}

// Gives a message that must not arrive the time to do so. Load cannot fail a test here.
inline void watch(std::chrono::milliseconds time = std::chrono::seconds{4}) {
    std::this_thread::sleep_for(time);
}

}  // namespace durability::interop::no_harm
