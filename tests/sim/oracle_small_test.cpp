// The replay contract in every small world: in its model, and in the service.
#include "oracle/contract_model.hpp"
#include "oracle/report.hpp"
#include "oracle/scenario_text.hpp"
#include "oracle/small_worlds.hpp"
#include "sim/oracle_player.hpp"
#include "sim/schedules.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace oracle_small_test {

using namespace std::chrono_literals;
using namespace durability::test;
using oracle::Flaw;

namespace {

// Longer than every lease, so the model knows the result.
constexpr oracle::Time long_pause = 35s;

// Calls `check` for the chosen seeds. Each stands for one world, and so many of them for all
// worlds.
void play_worlds(oracle::Time pause, const auto& check) {
    constexpr std::size_t stride =
        7'919;  // a prime, so that neighbouring seeds differ in everything
    const std::vector<oracle::Scenario> worlds = oracle::small_worlds(pause);
    const Enclaves enclaves;
    run_schedules(200, [&](std::uint64_t seed) {
        const oracle::Scenario& world = worlds[seed * stride % worlds.size()];
        const oracle::Outcome outcome = play_scenario(world, enclaves);
        const oracle::Findings findings = oracle::judge(world, outcome);
        const std::string breach = oracle::faults(findings) + check(world, findings);
        return breach.empty() ? breach : breach + oracle::trace(world, outcome, findings);
    });
}

}  // namespace

TEST_CASE("small worlds: the contract harms only through an unheard writer, and does its job",
          "[oracle][small]") {
    const std::vector<oracle::Scenario> worlds = oracle::small_worlds(long_pause);
    REQUIRE(worlds.size() == 16'800);
    for (const oracle::Scenario& world : worlds) {
        const oracle::ContractResult result = oracle::follow_contract(world);
        // A live writer may have sent its own older value.
        const auto is_served = [&](const auto& row) {
            const auto& [key, operation] = row;
            const auto value = result.reader.find(key);
            const auto own = result.without_daemon.find(key);
            return value != result.reader.end() &&
                   (value->second >= operation ||
                    (own != result.without_daemon.end() && own->second == value->second));
        };
        const bool is_breach = (result.is_harmed() && !result.has_unheard_writer) ||
                               result.has_duplicate ||
                               (!result.is_vetoed && !std::ranges::all_of(result.store, is_served));
        if (is_breach) FAIL_CHECK(oracle::to_text(world));
    }
}

TEST_CASE("small worlds: the service harms and holds back only where the contract does",
          "[oracle][small][generator]") {
    play_worlds(long_pause, [](const oracle::Scenario& world, const oracle::Findings& findings) {
        const oracle::ContractResult model = oracle::follow_contract(world);
        std::string breach;
        for (const oracle::Finding& finding : findings) {
            if (finding.flaw == Flaw::harm && !model.is_harmed())
                breach = "the model has no harm\n";
            if (finding.cause == oracle::Cause::vetoed && !model.is_vetoed)
                breach = "the model has no veto\n";
        }
        return breach;
    });
}

TEST_CASE("small worlds: the service keeps the contract with a fault in the middle of a join",
          "[oracle][small][generator]") {
    const oracle::Time pause = GENERATE(oracle::Time{20ms}, oracle::Time{2s});
    CAPTURE(pause.count());
    play_worlds(pause,
                [](const oracle::Scenario&, const oracle::Findings&) { return std::string(); });
}

}  // namespace oracle_small_test
