// durabilityctl in a World, for commands that must succeed.
#pragma once

#include "interop/harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>

namespace durability::interop {

inline std::string output_of(const test::Launch& launch, int status = 0) {
    test::Process process(launch);
    const test::Ended ended = process.wait(patience).value_or(test::Ended{});
    INFO(process.output());
    REQUIRE(ended.status == status);
    return process.output();
}

// With the message definitions of tests/tools/workspace.
inline test::Launch tool_in(const World& world, Words words) {
    words.push_back("--socket=" + (world.directory() / "run/control.sock").string());
    return {test::program_path("durabilityctl"),
            std::move(words),
            {"AMENT_PREFIX_PATH=" + test::source_path("tests/tools/workspace")}};
}

// Returns when the daemon has the samples, and their writer has ended.
inline void record(const World& world, Vendor vendor, Words options) {
    options.insert(options.end(), {"--durability", "transient_local"});
    const auto writer = world.publisher(vendor, options);
    REQUIRE(not_acknowledged(*writer) == "");
    meet(*writer, Fate::ended);
}

}  // namespace durability::interop
