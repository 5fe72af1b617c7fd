// Tests that cannot run on this machine or in this build. Catch2 2 has no skipped state.
#pragma once

#include <catch2/catch.hpp>

#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string_view>

#include <unistd.h>

namespace durability::test {

// Makes the program exit with the status that CTest reports as "Skipped", unless a test failed.
inline bool any_test_skipped = false;

// Reports the running test as skipped, or as failed with CI=true. The caller must return:
//   if (!has_tool) return skip_test("the tool is not installed");
inline void skip_test(std::string_view reason) {
    any_test_skipped = true;
    std::cout << "SKIPPED: " << Catch::getResultCapture().getCurrentTestName() << ": " << reason
              << '\n';
    const char* ci = std::getenv("CI");
    if (ci != nullptr && std::string_view(ci) == "true")
        FAIL_CHECK("no test may be skipped in CI: " << reason);
}

// The tags of a test case for one value of a build option. Other builds neither list nor run it.
constexpr const char* only_if(bool applies_to_build) {
    return applies_to_build ? "" : "[.]";
}

// False for an ordinary user, also as root of a user namespace that maps no other user.
inline bool can_switch_user() {
    std::uint64_t inside = 0;
    std::uint64_t outside = 0;
    std::uint64_t mapped_users = 0;
    std::ifstream("/proc/self/uid_map") >> inside >> outside >> mapped_users;
    return ::geteuid() == 0 && mapped_users != 1;
}

}  // namespace durability::test
