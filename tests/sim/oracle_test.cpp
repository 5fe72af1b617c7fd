// Generated and written-out scenarios over all QoS, judged by the reference model of tests/oracle.
// tests/README.md has the switches that trace, print and shrink a scenario.
#include "oracle/ceilings.hpp"
#include "oracle/disturbances.hpp"
#include "oracle/generator.hpp"
#include "oracle/report.hpp"
#include "oracle/scenario_text.hpp"
#include "oracle/shrinker.hpp"
#include "sim/oracle_player.hpp"
#include "sim/schedules.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

namespace oracle_test {

using namespace durability;
using namespace durability::test;
using oracle::Cause;
using oracle::Flaw;

namespace {

std::string faults_of(const oracle::Scenario& scenario, const Enclaves& enclaves) {
    return oracle::faults(oracle::judge(scenario, play_scenario(scenario, enclaves)));
}

bool is_set(const char* variable) {
    return std::getenv(variable) != nullptr;
}

// Prints the smallest scenario found that has a fault of the same kind.
void print_shrunk(const oracle::Scenario& scenario,
                  const oracle::Finding& fault,
                  const Enclaves& enclaves) {
    const auto is_same = [&](const oracle::Finding& other) {
        return other.is_fault() && other.flaw == fault.flaw;
    };
    const oracle::Scenario shrunk = oracle::shrink(scenario, [&](const oracle::Scenario& smaller) {
        return std::ranges::any_of(oracle::judge(smaller, play_scenario(smaller, enclaves)),
                                   is_same);
    });
    fmt::print("# shrunk: {}\n{}\n", oracle::name(fault.flaw), oracle::to_text(shrunk));
}

// Plays and judges the scenario, and prints what the switches ask for.
oracle::Findings examine(const oracle::Scenario& scenario,
                         const Enclaves& enclaves,
                         oracle::Tally& tally) {
    if (is_set("DURABILITYD_SIM_TEXT")) fmt::print("{}\n", oracle::to_text(scenario));
    const oracle::Outcome outcome = play_scenario(scenario, enclaves);
    oracle::Findings findings = oracle::judge(scenario, outcome);
    tally.add(scenario, outcome, findings);
    if (is_set("DURABILITYD_SIM_SEED") || is_set("DURABILITYD_SIM_FILE"))
        fmt::print("{}", oracle::trace(scenario, outcome, findings));
    const auto gravest = std::ranges::min_element(findings, {}, [](const oracle::Finding& one) {
        return std::pair{!one.is_fault(), one.flaw};
    });
    if (is_set("DURABILITYD_SIM_SHRINK") && gravest != findings.end() && gravest->is_fault())
        print_shrunk(scenario, *gravest, enclaves);
    return findings;
}

// Checks that no seed's scenario has a fault, after `vary` has changed it.
oracle::Tally play_seeds(std::uint64_t usual, const auto& vary) {
    const Enclaves enclaves;
    oracle::Tally tally;
    run_schedules(usual, [&](std::uint64_t seed) {
        const oracle::Scenario scenario = vary(oracle::generate(seed, oracle::Stage::simulator));
        return oracle::faults(examine(scenario, enclaves, tally));
    });
    fmt::print("{}", tally.table());
    return tally;
}

std::set<std::filesystem::path> chosen_files() {
    const char* const chosen = std::getenv("DURABILITYD_SIM_FILE");
    const std::filesystem::path path =
        chosen != nullptr ? chosen : source_path("tests/oracle/scenarios");
    if (std::filesystem::is_regular_file(path)) return {path};
    std::set<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(path))
        files.insert(entry.path());
    return files;
}

// Whether the tampering causes such a fault in a scenario that has none without it.
bool is_caught(Flaw flaw,
               const Tampering& tampering,
               bool (*is_chosen)(const oracle::Scenario&) = nullptr) {
    const Enclaves enclaves;
    for (std::uint64_t seed = 1, played = 0; played < 1'000; ++seed) {
        const oracle::Scenario scenario = oracle::generate(seed, oracle::Stage::simulator);
        if (is_chosen != nullptr && !is_chosen(scenario)) continue;
        ++played;
        const bool has_flaw = std::ranges::any_of(
            oracle::judge(scenario, play_scenario(scenario, enclaves, tampering)),
            [&](const oracle::Finding& one) { return one.flaw == flaw && one.is_fault(); });
        if (has_flaw && faults_of(scenario, enclaves).empty()) return true;
    }
    return false;
}

// The same for one scenario, in which a writer leaves a log of three samples before `steps`.
bool is_caught_in(const std::string& steps, Flaw flaw, const Tampering& tampering) {
    const oracle::Scenario scenario = oracle::parse_scenario(R"(
        topic keep_all rule on_disk
        0 w0 starts keep_all
        1 w0 writes 0 0 0
        2 w0 exits
        )" + steps);
    const Enclaves enclaves;
    CHECK(faults_of(scenario, enclaves) == "");
    return std::ranges::any_of(
        oracle::judge(scenario, play_scenario(scenario, enclaves, tampering)),
        [&](const oracle::Finding& one) { return one.flaw == flaw && one.is_fault(); });
}

// Whether the ceilings alone reveal the tampering, through findings that have an excuse.
bool exceeds_a_ceiling(const Tampering& tampering) {
    const Enclaves enclaves;
    oracle::Tally tally;
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        const oracle::Scenario scenario = oracle::generate(seed, oracle::Stage::simulator);
        const oracle::Outcome outcome = play_scenario(scenario, enclaves, tampering);
        tally.add(scenario, outcome, oracle::judge(scenario, outcome));
        if (!oracle::above_ceilings(tally).empty()) return true;
    }
    return false;
}

// The daemon acknowledges the chosen samples without storing them.
Tampering dropping(bool (*is_chosen)(const SampleMeta&)) {
    return {.command = [is_chosen](store::Command& command) {
        auto* append = std::get_if<store::Append>(&command);
        if (append == nullptr) return;
        store::AppendBatch rest;
        for (const store::AppendBatch::Entry& entry : append->batch.entries()) {
            if (entry.kind != store::AppendBatch::Kind::sample || is_chosen(entry.meta)) {
                rest.mark(entry.group, entry.transport_writer, entry.transport_number);
                continue;
            }
            rest.add(entry.group,
                     entry.transport_writer,
                     entry.transport_number,
                     entry.meta,
                     entry.received,
                     Payload::borrowed(entry.payload));
        }
        append->batch = std::move(rest);
    }};
}

// The daemon sees each stored sample as `change` leaves it.
Tampering listing(void (*change)(store::ListedSample&)) {
    return {.completion = [change](store::Completion& completion) {
        if (auto* listed = std::get_if<store::SamplesListed>(&completion))
            std::ranges::for_each(listed->samples, change);
    }};
}

}  // namespace

TEST_CASE("oracle: every reader and the store end as the model says",
          "[oracle][scenarios][generator]") {
    CHECK(oracle::above_ceilings(play_seeds(1'000, std::identity{})) == "");
}

TEST_CASE("oracle: the model holds with reloads, power cuts, two daemons and shared processes",
          "[oracle][disturbed][generator]") {
    play_seeds(500, oracle::disturb);
}

TEST_CASE("oracle: no written-out scenario has a fault", "[oracle][named]") {
    const Enclaves enclaves;
    const std::set<std::filesystem::path> files = chosen_files();
    REQUIRE_FALSE(files.empty());
    oracle::Tally tally;
    for (const std::filesystem::path& file : files) {
        INFO("DURABILITYD_SIM_FILE=" << file.string());
        CHECK(oracle::faults(examine(oracle::parse_scenario(content_of(file)), enclaves, tally)) ==
              "");
    }
}

// A real reader of depth 1 may show the dispose alone, and none of the values before it.
TEST_CASE("oracle: only a writer's own dispose proves that it owns an instance at a reader",
          "[oracle]") {
    const oracle::Sender sender = GENERATE(oracle::Sender::writer, oracle::Sender::daemon);
    oracle::Scenario scenario;
    scenario.topic = {.keys = 1, .has_rule = true, .is_exclusive = true};
    scenario.writers.resize(2);
    scenario.writers[1].strength = 1;
    scenario.readers.resize(1);
    scenario.operations = {{0, oracle::Change::write, 1},
                           {0, oracle::Change::dispose, 1},
                           {1, oracle::Change::write, 1}};
    oracle::Outcome outcome(scenario);
    outcome.writers = {{.life = {.from = 0s}}, {.life = {.from = 0s}}};
    outcome.operations = {{1s, 1s}, {2s, 2s}, {3s, 3s}};
    outcome.readers = {{.started = 4s, .disposed = std::set{1}, .ended_by = {{1, sender}}}};

    const oracle::Findings findings = oracle::judge(scenario, outcome);
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().flaw == Flaw::absent);
    CHECK(findings.front().cause ==
          (sender == oracle::Sender::writer ? Cause::live_owner : Cause::none));
}

TEST_CASE("oracle: an untouched daemon exceeds no ceiling", "[oracle][injected][full]") {
    CHECK_FALSE(exceeds_a_ceiling({}));
}

TEST_CASE("oracle: catches a daemon that drops disposes", "[oracle][injected][full]") {
    const Tampering tampering =
        dropping([](const SampleMeta& sample) { return sample.lifecycle == Lifecycle::dispose; });
    CHECK(is_caught(Flaw::stale, tampering));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a daemon that acknowledges a sample and does not store it",
          "[oracle][injected][full]") {
    const Tampering tampering =
        dropping([](const SampleMeta& sample) { return sample.id.number.value == 3; });
    CHECK(is_caught(Flaw::hole, tampering));
    CHECK(is_caught(Flaw::not_stored, tampering));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a daemon that sends an old value behind a newer one",
          "[oracle][injected][full]") {
    const Tampering tampering =
        listing([](store::ListedSample& sample) { sample.instance = 100 + sample.arrival; });
    CHECK(is_caught(Flaw::stale, tampering));
    CHECK(is_caught(Flaw::harm, tampering));
    CHECK(is_caught(Flaw::inversion, tampering));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a daemon that ignores ownership strength", "[oracle][injected][full]") {
    CHECK(is_caught(Flaw::forbidden, {.command = [](store::Command& command) {
                        auto* resume = std::get_if<store::ResumeWriter>(&command);
                        if (resume != nullptr && resume->qos)
                            resume->qos->ownership_strength = -resume->qos->ownership_strength;
                    }}));
}

TEST_CASE("oracle: catches a daemon that ignores autodispose", "[oracle][injected][full]") {
    CHECK(is_caught(Flaw::stale,
                    {.command =
                         [](store::Command& command) {
                             if (auto* gone = std::get_if<store::WriterGone>(&command))
                                 gone->disposes_after.reset();
                         }},
                    [](const oracle::Scenario& scenario) {
                        const oracle::Writer& last = scenario.writers.back();
                        return scenario.topic.keys > 0 && last.autodispose &&
                               last.vendor == oracle::Vendor::cyclone;
                    }));
}

TEST_CASE("oracle: catches a daemon that revives the instances of a crashed writer",
          "[oracle][injected][full]") {
    CHECK(is_caught(Flaw::harm, {.revives = true}, [](const oracle::Scenario& scenario) {
        return std::ranges::any_of(scenario.steps, [&](const oracle::Step& step) {
            return step.action == oracle::Action::crash_writer &&
                   scenario.writers[step.subject].autodispose &&
                   scenario.writers[step.subject].vendor == oracle::Vendor::cyclone;
        });
    }));
}

TEST_CASE("oracle: catches a daemon that loses its store at a restart",
          "[oracle][injected][full]") {
    const Tampering tampering{.before_start = [](World& world) {
        for (const std::string& path : world.files().files())
            REQUIRE(world.files().remove(path).has_value());
    }};
    CHECK(is_caught(Flaw::absent, tampering));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a daemon that hears no KEEP_LAST writer which later ends",
          "[oracle][injected][full]") {
    const Tampering tampering{
        .is_deaf_to = [](const oracle::Scenario& scenario, std::size_t writer) {
            const auto ends = [writer](const oracle::Step& step) {
                return step.subject == writer && (step.action == oracle::Action::delete_writer ||
                                                  step.action == oracle::Action::crash_writer);
            };
            return scenario.writers[writer].depth != oracle::keep_all &&
                   std::ranges::any_of(scenario.steps, ends);
        }};
    CHECK(is_caught(Flaw::not_received, tampering));
    CHECK(is_caught(Flaw::absent, tampering));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a daemon that sends everything twice", "[oracle][injected][full]") {
    CHECK(is_caught(Flaw::duplicate, {.sends_twice = true}, [](const oracle::Scenario& scenario) {
        return scenario.topic.depth == 1;
    }));
    CHECK(is_caught(Flaw::duplicate, {.sends_twice = true}, [](const oracle::Scenario& scenario) {
        return scenario.topic.depth == oracle::keep_all;
    }));
    CHECK(exceeds_a_ceiling({.sends_twice = true}));
}

TEST_CASE("oracle: catches a daemon that sends only the newest sample of a history",
          "[oracle][injected][full]") {
    const Tampering tampering{.completion = [](store::Completion& completion) {
        auto* listed = std::get_if<store::SamplesListed>(&completion);
        if (listed != nullptr && listed->samples.size() > 1)
            listed->samples.erase(listed->samples.begin(), listed->samples.end() - 1);
    }};
    // Beside a writer that lives to the end.
    CHECK(is_caught(Flaw::miss, tampering, [](const oracle::Scenario& scenario) {
        const auto ends = [](const oracle::Step& step) {
            return step.action == oracle::Action::delete_writer ||
                   step.action == oracle::Action::crash_writer;
        };
        return scenario.topic.depth > 1 && scenario.topic.keys == 0 &&
               std::ranges::none_of(scenario.steps, ends);
    }));
    CHECK(exceeds_a_ceiling(tampering));
}

TEST_CASE("oracle: catches a reload that trims the history", "[oracle][injected]") {
    const Tampering tampering{.before_reload = [](World& world) {
        world.config.topics.back().contract.history = ContractHistory::keep_last;
        world.config.topics.back().contract.depth = 1;
    }};
    CHECK(is_caught_in("3 rules reload\n 4 r0 starts keep_all", Flaw::hole, tampering));
}

TEST_CASE("oracle: catches a reload that does not put a topic back", "[oracle][injected]") {
    const Tampering tampering{
        .before_reload = [](World& world) { world.config.topics.back().serve = ServeKind::never; }};
    CHECK(is_caught_in(
        "30 rules drop_topic\n 31 r0 starts\n 32 rules restore_topic", Flaw::absent, tampering));
}

TEST_CASE("oracle: catches a daemon that acknowledges without a sync", "[oracle][injected]") {
    const Tampering tampering{
        .before_start = [](World& world) { world.config.store.sync.policy = SyncPolicy::none; },
        .before_reload = [](World& world) { world.daemon().disk_hangs = true; }};
    const std::string writes = "3 w1 starts\n 4 rules reload\n 5 w1 writes 0\n 6 w1 exits\n";
    CHECK(is_caught_in(
        writes + "7 daemon loses_power\n 20 daemon starts", Flaw::not_stored, tampering));
    CHECK_FALSE(
        is_caught_in(writes + "7 daemon crashes\n 20 daemon starts", Flaw::not_stored, tampering));
}

TEST_CASE("oracle: catches two daemons that both serve a reader", "[oracle][injected]") {
    const Tampering tampering{.before_reload = [](World& world) { world.cut(0, 1); }};
    CHECK(is_caught_in(
        "world standby_daemon1\n 3 rules reload\n 60 r0 starts", Flaw::duplicate, tampering));
}

TEST_CASE("oracle: catches a standby daemon that does not take over", "[oracle][injected]") {
    const Tampering tampering{
        .before_start = [](World& world) { world.config.network_lease = 1h; }};
    CHECK(is_caught_in(
        "world preferred_daemon1\n 3 r0 starts\n 20 daemon1 vanishes\n 60 r1 starts process=r0",
        Flaw::absent,
        tampering));
}

TEST_CASE("oracle: catches a daemon that serves one reader of a process", "[oracle][injected]") {
    CHECK(is_caught_in(
        "3 r0 starts\n 4 r1 starts process=r0", Flaw::absent, {.skips_siblings = true}));
}

}  // namespace oracle_test
