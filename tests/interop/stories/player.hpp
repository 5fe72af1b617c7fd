// Plays a story with the real daemon, on the testbed and with the peers of the oracle.
#pragma once

#include "stories/judge.hpp"

namespace stories {

struct Result {
    Findings findings;  // of the first check that failed
    std::string trace;  // the steps, and the output of all processes; empty without findings
};

// A check fails if a finding is left after `timeout`, which by default outlasts the peers' leases.
[[nodiscard]] Result play(const Story& story,
                          std::chrono::seconds timeout = std::chrono::seconds{45});

}  // namespace stories
