// Generated scenarios with stock peers, judged by the reference model of tests/oracle.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other scenarios.
#include "interop/no_harm/host.hpp"
#include "oracle/generator.hpp"
#include "oracle/report.hpp"
#include "player.hpp"
#include "side_by_side.hpp"
#include "sim/schedules.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace oracle_test {

using namespace durability;

namespace {

struct Run {
    oracle::Scenario scenario;
    interop::Played played{};
    std::string error{};
};

void play(Run& run) {
    try {
        run.played = interop::play_with_peers(run.scenario);
    } catch (const std::exception& error) {
        run.error = error.what();
    }
}

}  // namespace

TEST_CASE("oracle: stock readers end as the model says", "[oracle]") {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    std::vector<Run> runs;
    for (const std::uint64_t seed : test::chosen_seeds(36))
        runs.push_back({oracle::generate(seed, oracle::Stage::stock_peers)});
    interop::side_by_side(runs, play);
    oracle::Tally tally;
    int hung = 0;
    for (const auto& [scenario, played, error] : runs) {
        INFO("DURABILITYD_SIM_SEED=" << scenario.seed);
        // A Fast DDS 2.9 publisher can spin after an unregister, which leaves no outcome to judge.
        const bool has_hung =
            error.starts_with("no answer to ops") || error.starts_with("the peer spins");
        hung += has_hung ? 1 : 0;
        CHECK((error.empty() || has_hung));
        if (!error.empty()) {
            WARN(error << oracle::trace(scenario, oracle::Outcome(scenario), {}));
            continue;
        }
        const oracle::Findings findings = oracle::judge(scenario, played.outcome);
        tally.add(scenario, findings);
        INFO(oracle::trace(scenario, played.outcome, findings) << played.logs);
        CHECK(oracle::faults(findings).empty());
    }
    CHECK(hung <= 1);
    fmt::print("{}", tally.table());
}

}  // namespace oracle_test
