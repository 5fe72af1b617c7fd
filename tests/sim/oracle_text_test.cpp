// The text form of the oracle's scenarios, and their shrinker.
#include "oracle/disturbances.hpp"
#include "oracle/generator.hpp"
#include "oracle/scenario_text.hpp"
#include "oracle/shrinker.hpp"
#include "oracle/validity.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace oracle_text_test {

using namespace std::chrono_literals;
using namespace oracle;

TEST_CASE("scenario text: a generated scenario is read back unchanged", "[oracle][text]") {
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const Scenario scenario = generate(seed, Stage::simulator);
        INFO(to_text(scenario));
        CHECK(parse_scenario(to_text(scenario)) == scenario);
        const Scenario disturbed = disturb(scenario);
        CHECK(disturbed != scenario);
        CHECK(parse_scenario(to_text(disturbed)) == disturbed);
    }
}

TEST_CASE("scenario text: one line holds several operations", "[oracle][text]") {
    const Scenario scenario = parse_scenario(R"(
        topic rule keys=2  # in any order
        0 w0 starts
        1.5 w0 writes 1 2 disposes 1 every=0.01)");
    CHECK(scenario.topic == Topic{.keys = 2, .has_rule = true});
    CHECK(scenario.writers == std::vector<Writer>(1));
    CHECK(scenario.operations == std::vector<Operation>{{0, Change::write, 1},
                                                        {0, Change::write, 2},
                                                        {0, Change::dispose, 1}});
    CHECK(scenario.steps.back() == Step{1'520ms, Action::operate, 2});
}

TEST_CASE("scenario text: a mistake is refused with its reason", "[oracle][text]") {
    const std::vector<std::pair<std::string, std::string>> mistakes{
        {"2 r0 starts cylcone", "line 3: unexpected word 'cylcone'"},
        {"2 r0 starts depth=x", "line 3: 'x' is not a number"},
        {"2 r1 starts", "line 3: readers start in the order r0, r1, ..."},
        {"2 w1 starts database=w1", "line 3: program and database name an earlier writer"},
        {"2 w0 sleeps", "line 3: unknown step"},
        {"2 w0 writes", "line 3: the line is incomplete"},
        {"2 w1 writes 0", "line 3: the step is impossible here"},
        {"2 link drops", "line 3: the step is impossible here"},
        {"1 w0 exits", "line 3: times are whole milliseconds, and ascend"},
        {"2 daemon stops", "an outage does not end"},
        {"2 r0 starts remote", "a remote endpoint needs two_hosts"}};
    for (const auto& [line, reason] : mistakes)
        CHECK_THROWS_WITH(parse_scenario("0 w0 starts\n1 w0 writes 0\n" + line), reason);
    CHECK_THROWS_WITH(parse_scenario(""), "nothing is written");
}

TEST_CASE("shrinker: leaves only what the fault needs", "[oracle][text]") {
    const Scenario whole = parse_scenario(R"(
        topic keys=2 keep_all rule by_source
        world two_hosts link_delay=0.03
        0 w0 starts fast_dds transient depth=5 p1 remote lifespan=3
        1 w0 writes 1 2
        2 w0 crashes
        3 link drops
        4 w1 starts fast_dds transient depth=5 p1 remote lifespan=3 program=w0 database=w0
        5 w1 writes 1 2 disposes 2 writes 1
        6 daemon crashes
        7 link returns
        8 daemon starts
        9 r0 starts p1)");
    const Scenario shrunk = shrink(whole, [](const Scenario& scenario) {
        CHECK(why_invalid(scenario).empty());
        return std::ranges::count(scenario.operations, Change::dispose, &Operation::change) > 0 &&
               std::ranges::count(scenario.steps, Action::kill_daemon, &Step::action) > 0;
    });
    CHECK(to_text(shrunk) == R"(topic keys=2 depth=1
world clean until=9.000
4.000 w0 starts fast_dds transient depth=1
5.001 w0 writes 2 disposes 2  #0 to #1
6.000 daemon crashes
8.000 daemon starts
)");
}

}  // namespace oracle_text_test
