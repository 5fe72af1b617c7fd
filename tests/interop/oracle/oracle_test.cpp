// Generated scenarios with stock peers, judged by the reference model of tests/oracle.
// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other scenarios.
#include "interop/no_harm/host.hpp"
#include "oracle/generator.hpp"
#include "oracle/report.hpp"
#include "oracle/tally.hpp"
#include "player.hpp"
#include "side_by_side.hpp"
#include "sim/schedules.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace oracle_test {

using namespace durability;

namespace {

struct Run {
    oracle::Scenario scenario;
    interop::Played played{};
    std::string error{};
};

// A Fast DDS 2.9 publisher can spin after an unregister (lib/rtps-interop.md, section 6.7), which
// leaves no outcome to judge.
bool has_hung(const Run& run) {
    const auto is_at_risk = [&](const oracle::Operation& operation) {
        return operation.change == oracle::Change::unregister &&
               run.scenario.writers[operation.writer].vendor == oracle::Vendor::fast_dds;
    };
    return std::ranges::any_of(run.scenario.operations, is_at_risk) &&
           (run.error.starts_with("no answer to ops") || run.error.starts_with("the peer spins"));
}

void play_once(Run& run) {
    try {
        run.error.clear();
        run.played = interop::play_with_peers(run.scenario);
    } catch (const std::exception& error) {
        run.error = error.what();
    }
}

// The hang depends on timing, so a second attempt usually has an outcome.
void play(Run& run) {
    play_once(run);
    if (!has_hung(run)) return;
    fmt::print("seed {}: the Fast DDS publisher hangs; playing again\n", run.scenario.seed);
    play_once(run);
}

}  // namespace

TEST_CASE("oracle: stock readers end as the model says", "[oracle][cpu:200]") {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    constexpr std::size_t usual_runs = 36;
    std::vector<Run> runs;
    for (const std::uint64_t seed : test::chosen_seeds(usual_runs))
        runs.push_back({oracle::generate(seed, oracle::Stage::stock_peers)});
    interop::side_by_side(runs, play);
    oracle::Tally tally;
    std::size_t hung = 0;
    for (const Run& run : runs) {
        const auto& [scenario, played, error] = run;
        INFO("DURABILITYD_SIM_SEED=" << scenario.seed);
        if (has_hung(run)) ++hung;
        CHECK((error.empty() || has_hung(run)));
        if (!error.empty()) {
            WARN(error << oracle::trace(scenario, oracle::Outcome(scenario), {}));
            continue;
        }
        const oracle::Findings findings = oracle::judge(scenario, played.outcome);
        tally.add(scenario, played.outcome, findings);
        INFO(oracle::trace(scenario, played.outcome, findings) << played.logs);
        CHECK(oracle::faults(findings).empty());
    }
    CHECK(hung <= std::max<std::size_t>(1, runs.size() / usual_runs));
    fmt::print("{}", tally.table());
}

}  // namespace oracle_test
