// The judge must find each kind of fault: in a story with real programs, and in an observation.
#include "interop/no_harm/host.hpp"
#include "interop/oracle/side_by_side.hpp"
#include "player.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

namespace judge_test {

namespace interop = durability::interop;
namespace test = durability::test;
using namespace stories;
using namespace std::chrono_literals;
using enum Action;
using Flaws = std::set<Flaw>;

namespace {

// A Cyclone DDS writer writes the keys 1, 1 and 2, and a table then disposes 2. `rest` follows.
Story short_story(Plot plot, const std::vector<Step>& rest) {
    const bool is_log = plot == Plot::order_log;
    const int depth = is_log ? oracle::keep_all : 1;
    Story story;
    story.plot = plot;
    story.scenario.topic = {.keys = 2, .depth = depth};
    story.scenario.writers = {{{.durability = oracle::Durability::persistent, .depth = depth}}};
    story.scenario.readers = {{.depth = depth}};
    story.scenario.operations = {{.key = 1}, {.key = 1}, {.key = 2}, {.key = 2}};
    if (!is_log) story.scenario.operations.back().change = oracle::Change::dispose;
    story.steps = {{start_writer},
                   {operate, 0},
                   {operate, 1},
                   {operate, 2},
                   {operate, 3},
                   {store},
                   {await_writer}};
    story.steps.insert(story.steps.end(), rest.begin(), rest.end());
    return story;
}

Taken value(std::size_t operation) {
    return {.key = operation < 2 ? 1 : 2, .operation = operation};
}

Taken dispose(int key) {
    return {.key = key, .has_value = false, .is_disposed = true};
}

Flaws flaws(const Story& story,
            const std::vector<Taken>& taken,
            const std::optional<Status>& status = {}) {
    return flaws_of(judge(story, {story.steps.size(), {taken}, status}));
}

}  // namespace

TEST_CASE("story judge: a table ends with the last operation on each key", "[judge]") {
    const Story story = short_story(Plot::alarms, {{start_reader}});
    CHECK(flaws(story, {value(1)}).empty());
    CHECK(flaws(story, {value(0), value(1), value(2), dispose(2)}).empty());
    CHECK(flaws(story, {}) == Flaws{Flaw::lost_sample});
    CHECK(flaws(story, {value(1), dispose(1)}) == Flaws{Flaw::lost_sample});
    CHECK(flaws(story, {value(1), value(0), value(1)}) == Flaws{Flaw::duplicate});
    const Taken correction{.key = 1, .operation = 1, .restores = true};
    CHECK(flaws(story, {value(1), value(0), correction}).empty());
    CHECK(flaws(story, {value(1), correction}) == Flaws{Flaw::duplicate});
    CHECK(flaws(story, {value(1), value(0)}) == Flaws{Flaw::wrong_state});
    CHECK(flaws(story, {value(1), dispose(2), value(2)}) == Flaws{Flaw::wrong_state});
    CHECK(flaws(story, {Taken{.key = 1}, value(1)}) == Flaws{Flaw::wrong_state});
}

TEST_CASE("story judge: for a late reader, an exit autodisposes and a crash does not", "[judge]") {
    Story exited = short_story(Plot::alarms, {{exit_writer}, {start_reader}});
    Story crashed = short_story(Plot::alarms, {{crash_writer}, {start_reader}});
    exited.scenario.writers[0].autodispose = crashed.scenario.writers[0].autodispose = true;
    CHECK(flaws(exited, {value(1), dispose(1)}).empty());
    CHECK(flaws(exited, {value(1)}) == Flaws{Flaw::wrong_state});
    CHECK(flaws(crashed, {value(1)}).empty());
    CHECK(flaws(crashed, {value(1), dispose(1)}) == Flaws{Flaw::lost_sample});
}

TEST_CASE("story judge: a log has each sample once, and the status says so", "[judge]") {
    const Story story = short_story(Plot::order_log, {{start_reader}});
    const std::vector all{value(0), value(1), value(2), value(3)};
    const Status right{{"ok"}, {{"guid", {"complete"}}}, 1, 4, {"Ready"}};
    CHECK(flaws(story, all, right).empty());
    CHECK(flaws(story, {value(1), value(2), value(3)}) == Flaws{Flaw::lost_sample});
    CHECK(flaws(story, {value(3), value(0), value(1), value(2), value(3)}) ==
          Flaws{Flaw::duplicate});

    std::vector wrong(7, right);
    wrong[0].topic_states = {"incomplete"};
    wrong[1].topic_states.clear();
    wrong[2].reader_states["guid"].insert("stalled");
    wrong[3].reader_states.clear();
    wrong[4].publishers = 0;
    wrong[5].retained_samples = 5;
    wrong[6].events.insert("SampleLost");
    for (const Status& status : wrong)
        CHECK(flaws(story, all, status) == Flaws{Flaw::false_status});
}

TEST_CASE("story judge: a reader has what was stored when it is answered", "[judge]") {
    for (const Plot plot : {Plot::order_log, Plot::alarms}) {
        const Story story = short_story(plot, {{start_reader}});
        std::vector taken{value(0), value(1)};
        if (story.is_log()) taken.insert(taken.end(), {value(2), value(3)});
        const auto answered_after = [&](std::optional<std::size_t> samples) {
            return flaws_of(judge(story, {story.steps.size(), {taken}, {}, {{0, samples}}}));
        };
        CHECK(answered_after(taken.size()).empty());
        CHECK(answered_after(taken.size() - 1) == Flaws{Flaw::early_answer});
        CHECK(answered_after(std::nullopt) == Flaws{Flaw::program_failed});
    }
}

TEST_CASE("story judge: faults of real programs are found", "[judge]") {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    struct Run {
        Story story;
        Flaws expected;
        Result result{};
    };
    std::vector<Run> runs{
        {short_story(Plot::alarms, {{exit_writer}, {await_writer}, {purge}, {start_reader}}),
         {Flaw::lost_sample, Flaw::early_answer}},
        {short_story(Plot::order_log, {{exit_writer}, {await_writer}, {purge}}),
         {Flaw::false_status}}};
    interop::side_by_side(runs, [](Run& run) { run.result = play(run.story, 3s); });
    for (const auto& [story, expected, result] : runs) {
        INFO(describe(result.findings) << result.trace);
        CHECK(flaws_of(result.findings) == expected);
    }
}

}  // namespace judge_test
