// DURABILITYD_SIM_SEED and DURABILITYD_SIM_RUNS choose other stories. DURABILITYD_WITHOUT_DAEMON=1
// plays them without the daemon: a fault is a vendor's only if it occurs there too.
#include "interop/no_harm/host.hpp"
#include "interop/oracle/side_by_side.hpp"
#include "player.hpp"
#include "sim/schedules.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <cstdio>

namespace stories_test {

using namespace durability;
using namespace stories;
using namespace std::chrono_literals;

namespace {

struct Run {
    Story story;
    Result result{};
};

void check_all(std::vector<Run>& runs) {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    interop::side_by_side(runs, [](Run& run) {
        run.result = play(run.story);
        if (run.result.findings.empty()) return;
        // At once, because many stories take minutes.
        fmt::print(stderr,
                   "=== {}\n{}{}",
                   title(run.story),
                   describe(run.result.findings),
                   run.result.trace);
    });
    for (const auto& [story, result] : runs) {
        INFO(title(story));
        CHECK(describe(result.findings) == "");
    }
}

// A local Fast DDS writer with up to three values of one key, and a reader on the second host.
Story one_setting(std::uint64_t number, const std::vector<Step>& steps) {
    Story story;
    story.scenario.seed = number;
    story.scenario.topic = {.keys = 1, .has_rule = true};
    story.scenario.writers = {{{.vendor = oracle::Vendor::fast_dds}}};
    story.scenario.readers = {{.is_remote = true}};
    story.scenario.operations.assign(3, {.key = 1});
    story.steps = steps;
    return story;
}

}  // namespace

TEST_CASE("stories: no lost sample, duplicate, wrong state or false status", "[seeds][cpu:100]") {
    std::vector<Run> runs;
    for (const std::uint64_t seed : test::chosen_seeds(2 * plot_count)) {
        runs.push_back({generate(seed)});
        runs.back().story.has_daemon =
            test::number_from_environment("DURABILITYD_WITHOUT_DAEMON", 0) == 0;
    }
    check_all(runs);
}

TEST_CASE("stories: two daemons are killed, rebooted and replaced in turn",
          "[redundancy][cpu:50]") {
    std::vector<Run> runs;
    for (const std::uint64_t seed : test::chosen_seeds(plot_count))
        runs.push_back({generate(seed, true)});
    check_all(runs);
}

TEST_CASE("stories: a restart of the daemon raises no false alarm", "[restart]") {
    using enum Action;
    // A tool that waits for the daemon is not confined to its host.
    const Story tool = one_setting(1,
                                   {{stop_daemon},
                                    {start_writer},
                                    {operate, 0},
                                    {store},
                                    {exit_writer},
                                    {start_daemon, 0, 1s},
                                    {await_writer},
                                    {start_reader}});
    // An idle writer is not stalled.
    const Story idle = one_setting(2,
                                   {{start_writer},
                                    {operate, 0},
                                    {store},
                                    {await_writer},
                                    {stop_daemon},
                                    {start_daemon},
                                    {check, 0, 11s}});
    // A value that was replaced during the downtime is not lost.
    const Story replaced = one_setting(3,
                                       {{start_writer},
                                        {operate, 0},
                                        {store},
                                        {await_writer},
                                        {stop_daemon},
                                        {operate, 1},
                                        {operate, 2},
                                        {store},
                                        {start_daemon},
                                        {await_writer},
                                        {start_reader}});
    // Nor is it if a Cyclone DDS writer was matched before, but had not written yet.
    Story first = one_setting(4,
                              {{start_writer, 0},
                               {start_writer, 1},
                               {store, 1},
                               {await_writer, 1},
                               {operate, 0},
                               {store, 0},
                               {await_writer, 0},
                               {stop_daemon},
                               {operate, 1},
                               {operate, 2},
                               {store, 1},
                               {start_daemon, 0, 200ms},
                               {await_writer, 1},
                               {start_reader}});
    first.scenario.writers.assign(2, {{.durability = oracle::Durability::persistent}});
    first.scenario.operations[1].writer = first.scenario.operations[2].writer = 1;
    // A young Cyclone DDS process still repeats its answer to the daemon's earlier run.
    Story young = replaced;
    young.scenario.seed = 6;
    young.scenario.writers = {{{.durability = oracle::Durability::persistent}}};
    young.steps.insert(young.steps.begin(), {stop_daemon});
    young.steps.insert(young.steps.begin() + 2, {start_daemon, 0, 200ms});
    young.steps.push_back({check, 0, 3s});
    std::vector<Run> runs{{tool}, {idle}, {replaced}, {first}, {young}};
    check_all(runs);
}

// Fast DDS 2 describes no type. Without the reader's, a dispose would carry the value again.
TEST_CASE("stories: a reader that precedes the topic gets a dispose without a value", "[restart]") {
    using enum Action;
    Story story = one_setting(5,
                              {{start_reader},
                               {start_writer, 0, 1s},
                               {meet_readers},
                               {operate, 0},
                               {operate, 1},
                               {store},
                               {await_writer},
                               {crash_writer},
                               {check, 0, 2s}});
    story.scenario.operations[1].change = oracle::Change::dispose;
    std::vector<Run> runs(3, {story});
    check_all(runs);
}

}  // namespace stories_test
