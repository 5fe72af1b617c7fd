// A genuine writer and a late reader, alone with the daemon and beside others who make it work.
#pragma once

#include "acceptance/installed_daemon.hpp"

#include <cstdint>
#include <string>

namespace durability::acceptance {

// Medians, in milliseconds.
struct PairTimes {
    double kept{0};    // from the writing of a sample until it is acknowledged
    double joined{0};  // from the start of a process until its first reader has all samples
    double read{0};    // the same of a further reader in that process
    bool exact{true};  // each reader got each sample once, in order
};

struct PairReport {
    std::string beside;
    PairTimes alone;
    PairTimes crowded;
};

// Beside a process with so many writers that are announced and never write.
[[nodiscard]] PairReport beside_announced_topics(const Programs& programs,
                                                 std::uint16_t port_base,
                                                 std::uint64_t rounds,
                                                 std::uint32_t topics,
                                                 std::uint32_t served_groups);
// Beside somebody who sends a forged message each millisecond.
[[nodiscard]] PairReport beside_forger(const Programs& programs,
                                       std::uint16_t port_base,
                                       std::uint64_t rounds);

}  // namespace durability::acceptance
