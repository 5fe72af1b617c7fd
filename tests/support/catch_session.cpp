// The implementation of Catch2, which takes longer to compile than any test: once for all programs.
#define CATCH_CONFIG_RUNNER
#include "support/catch_session.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

int durability::test::run_test_cases(int argc, char** argv) {
    Catch::Session session;
    // Catch2 returns the number of failures, which could equal the status for "skipped".
    if (session.run(argc, argv) != 0) return EXIT_FAILURE;
    constexpr int exit_skipped = 77;
    return any_test_skipped ? exit_skipped : EXIT_SUCCESS;
}
