// Other programs that durabilityctl runs.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

// The durabilityd of this installation, so that both are of one release; else the one on PATH.
[[nodiscard]] std::string daemon_program();

struct ChildOutcome {
    bool has_succeeded{false};
    std::string output;  // standard output and standard error, without the last line feed
};

// Runs words[0] from PATH to its end, with `input` as a file on standard input.
// Errors: unavailable if the program cannot be started, io.
[[nodiscard]] Result<ChildOutcome> run_child(std::vector<std::string> words,
                                             std::string_view input = {});

}  // namespace durability::ctl
