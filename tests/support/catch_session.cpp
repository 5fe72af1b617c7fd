// The implementation of Catch2, which takes longer to compile than any test: once for all programs.
#define CATCH_CONFIG_RUNNER
#include "support/catch_session.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

namespace {

#if CATCH_VERSION_MAJOR >= 3
using Catch::Clara::Opt;

void select_shard(Catch::Session& session, unsigned index, unsigned count) {
    Catch::ConfigData options = session.configData();
    options.shardIndex = index;
    options.shardCount = count;
    session.useConfigData(options);
}
#else
using Catch::clara::Opt;

// Hides the test cases of all other shards. Neighbours, which tend to cost the same, go to
// different shards.
void select_shard(Catch::Session& session, unsigned index, unsigned count) {
    using Info = Catch::TestCaseInfo;
    unsigned position = 0;
    for (const Catch::TestCase& test : Catch::getAllTestCasesSorted(session.config())) {
        if (position++ % count == index) continue;
        // Catch2 2 hands out its mutable registry only as const.
        const_cast<Catch::TestCase&>(test).properties =
            static_cast<Info::SpecialProperties>(test.properties | Info::IsHidden);
    }
}
#endif

}  // namespace

int durability::test::run_test_cases(int argc, char** argv) {
    Catch::Session session;
    unsigned shard = 1;
    unsigned shards = 1;
    session.cli(session.cli() |
                Opt(shards, "count")["--shards"]("split the test cases into shards") |
                Opt(shard, "number")["--shard"]("the shard to run, from 1"));
    if (session.applyCommandLine(argc, argv) != 0) return EXIT_FAILURE;
    if (shard < 1 || shard > shards) {
        std::cerr << "--shard must be between 1 and --shards\n";
        return EXIT_FAILURE;
    }
    if (shards > 1) select_shard(session, shard - 1, shards);
    // Catch2 returns the number of failures, which could equal the status for "skipped".
    if (session.run() != 0) return EXIT_FAILURE;
    constexpr int exit_skipped = 77;
    return any_test_skipped ? exit_skipped : EXIT_SUCCESS;
}
