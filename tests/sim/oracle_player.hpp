// Plays a scenario of the model oracle (tests/oracle) in the simulated world.
#pragma once

#include "oracle/outcome.hpp"
#include "sim/enclaves.hpp"
#include "sim/world.hpp"

#include <functional>

namespace durability::test {

// Hooks that make a sound daemon behave like a faulty one.
struct Tampering {
    std::function<void(World&)> before_start{};  // of the daemon, each time
    std::function<void(World&)> before_reload{};
    std::function<void(store::Command&)> command{};
    std::function<void(store::Completion&)> completion{};
    // Whether the daemon hears nothing of the writer with that index.
    std::function<bool(const oracle::Scenario&, std::size_t)> is_deaf_to{};
    bool sends_twice{false};
    bool skips_siblings{false};  // only the first reader of a process is served
    bool revives{false};         // write-disposes arrive as plain values
};

[[nodiscard]] oracle::Outcome play_scenario(const oracle::Scenario& scenario,
                                            const Enclaves& enclaves,
                                            const Tampering& tampering = {});

}  // namespace durability::test
