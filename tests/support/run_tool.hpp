// A program, run to its end.
#pragma once

#include "support/places.hpp"
#include "support/process.hpp"
#include "support/wait_until.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace durability::test {

struct Ran {
    int status{-1};  // -1: it did not end by itself
    std::string output;
};

inline Ran run_program(const std::string& name,
                       std::vector<std::string> arguments,
                       std::chrono::seconds timeout) {
    Process process({program_path(name), std::move(arguments), {}});
    const auto ended = process.wait(timeout);
    return {ended ? ended->status : -1, process.output()};
}

// `explain` wraps its lines. This joins them again, so that a test need not know where they break.
inline std::string with_whole_lines(const std::vector<std::string>& arguments, std::string output) {
    if (std::ranges::count(arguments, "explain") == 0) return output;
    const std::string continuation = "\n      ";
    for (auto at = output.find(continuation); at != std::string::npos;
         at = output.find(continuation, at))
        output.replace(at, continuation.size(), " ");
    return output;
}

inline Ran run_tool(std::vector<std::string> arguments) {
    const std::vector<std::string> asked = arguments;
    const Ran ran = run_program("durabilityctl", std::move(arguments), patience);
    return {ran.status, with_whole_lines(asked, ran.output)};
}

}  // namespace durability::test
