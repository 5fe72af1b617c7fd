// The faults of Fast DDS 2.9 that the generator avoids. Each must occur without the daemon.
#include "interop/no_harm/host.hpp"
#include "interop/oracle/side_by_side.hpp"
#include "player.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace vendor_test {

using namespace durability;
using namespace stories;
using namespace std::chrono_literals;
using enum Action;
using oracle::Change;
using oracle::Vendor;

namespace {

// The owner writes a key for a Fast DDS reader and ends. After its lease the standby writes it.
Story failover(Vendor vendor, Action end) {
    Story story;
    story.plot = Plot::hot_standby;
    story.has_daemon = false;
    story.scenario.topic = {.keys = 1, .is_exclusive = true};
    story.scenario.readers = {{.vendor = Vendor::fast_dds}};
    story.scenario.writers = {{{.vendor = vendor}, 20}, {{.vendor = vendor}, 10}};
    story.scenario.operations = {{0, Change::write, 1}, {1, Change::write, 1}};
    story.steps = {{start_reader},
                   {start_writer, 0},
                   {start_writer, 1},
                   {meet_readers, 1},
                   {operate, 0},
                   {store, 0},
                   {await_writer, 0},
                   {end, 0},
                   {await_writer, 0},
                   {operate, 1, liveliness_lease + 1s},
                   {store, 1},
                   {await_writer, 1}};
    return story;
}

// Fast DDS disposes only what it has written, so w0 writes before the reader starts.
Story dispose_without_writers() {
    Story story;
    story.plot = Plot::alarms;
    story.has_daemon = false;
    story.scenario.topic.keys = 1;
    const oracle::Endpoint endpoint{Vendor::fast_dds, oracle::Durability::volatile_kind};
    story.scenario.readers = {endpoint};
    story.scenario.writers = {{endpoint}, {endpoint}};
    story.scenario.operations = {
        {0, Change::write, 1}, {1, Change::write, 1}, {0, Change::dispose, 1}};
    story.steps = {{start_writer, 0},
                   {operate, 0},
                   {store, 0},
                   {await_writer, 0},
                   {start_reader},
                   {start_writer, 1},
                   {operate, 1},
                   {store, 1},
                   {exit_writer, 1},
                   {await_writer, 1},
                   {check},
                   {operate, 2, 1s},
                   {store, 0},
                   {await_writer, 0}};
    return story;
}

Story dispose_by_cyclone() {
    Story story;
    story.plot = Plot::alarms;
    story.has_daemon = false;
    story.scenario.topic.keys = 1;
    story.scenario.readers = {{.vendor = Vendor::fast_dds}};
    story.scenario.writers = {{{.vendor = Vendor::cyclone}}};
    story.scenario.operations = {{0, Change::write, 1}, {0, Change::dispose, 1}};
    story.steps = {{start_reader},
                   {start_writer},
                   {operate, 0},
                   {store},
                   {await_writer},
                   {check},
                   {operate, 1},
                   {store},
                   {await_writer}};
    return story;
}

}  // namespace

TEST_CASE("stories: Fast DDS 2 readers have these faults without the daemon", "[.][vendors]") {
    if (const std::string reason = interop::no_harm::no_hosts(); !reason.empty())
        return test::skip_test(reason);
    if (interop::has_fastdds_3()) return test::skip_test("the peers use Fast DDS 3");
    struct Run {
        const char* fault;
        Story story;
        Result result{};
    };
    std::vector<Run> runs{
        {"a standby renews the AUTOMATIC liveliness of a crashed owner",
         failover(Vendor::fast_dds, crash_writer)},
        {"the exit of a Cyclone DDS owner goes unnoticed", failover(Vendor::cyclone, exit_writer)},
        {"a dispose of Cyclone DDS misses its instance", dispose_by_cyclone()},
        {"the dispose of an instance without writers is hidden", dispose_without_writers()}};
    interop::side_by_side(runs, [](Run& run) { run.result = play(run.story, 3s); });
    for (const auto& [fault, story, result] : runs) {
        INFO(fault << '\n' << describe(result.findings) << result.trace);
        CHECK(flaws_of(result.findings) == std::set{Flaw::wrong_state});
    }
}

TEST_CASE("stories: a standby erases the unread value of a Fast DDS reader of depth 1") {
    const int depth = GENERATE(1, 2);
    const interop::World world;
    const auto options = [&](interop::Words words) {
        words.insert(words.end(),
                     {"--type",
                      "keyed",
                      "--ownership",
                      "exclusive",
                      "--durability",
                      "transient_local",
                      "--history",
                      "keep_last:" + std::to_string(depth)});
        return words;
    };
    const auto reader = world.subscriber(interop::Vendor::fastdds, options({"--lazy"}));
    std::vector<std::unique_ptr<test::Process>> writers;
    for (const char* strength : {"20", "10"}) {
        writers.push_back(world.publisher(
            interop::Vendor::cyclone,
            options({"--ops", "w1", "--wait-matched", "1", "--ownership-strength", strength})));
        REQUIRE(interop::not_acknowledged(*writers.back()).empty());
    }
    reader->write_line("exit");
    CHECK(interop::summaries(*reader).at(0).valid == (depth == 1 ? 0 : 1));

    // So the header refuses that reader (History::bad_reader), where the other one times out.
    const auto asking = world.subscriber(
        interop::Vendor::fastdds, options({"--client", "--wait-history", "--timeout", "0.1"}));
    CHECK(asking->wait_line(depth == 1 ? "result 4" : "result 1", interop::patience));
}

TEST_CASE("stories: a second dispose erases the unread one of a Fast DDS reader of depth 1") {
    const int depth = GENERATE(1, 2);
    const interop::World world;
    const auto reader = world.subscriber(
        interop::Vendor::fastdds,
        {"--type", "keyed", "--history", "keep_last:" + std::to_string(depth), "--lazy"});
    const auto writer = world.publisher(
        interop::Vendor::fastdds,
        {"--type", "keyed", "--history", "keep_all", "--ops", "w1 d1 d1", "--wait-matched", "1"});
    REQUIRE(interop::not_acknowledged(*writer).empty());
    reader->write_line("exit");
    CHECK(static_cast<bool>(reader->wait_line("state=disposed", interop::patience)) ==
          (depth == 2));
}

TEST_CASE("stories: a sample behind a gap hides the unread one of a Fast DDS reader of depth 1") {
    const int depth = GENERATE(1, 2);
    const interop::World world;
    const auto reader = world.subscriber(interop::Vendor::fastdds,
                                         {"--type",
                                          "keyed",
                                          "--history",
                                          "keep_last:" + std::to_string(depth),
                                          "--lazy",
                                          "--max-message-size",
                                          "4000"});
    const auto write = [&](const char* operations, const char* sizes) {
        return world.publisher(
            interop::Vendor::fastdds,
            {"--type", "keyed", "--ops", operations, "--sizes", sizes, "--wait-matched", "1"});
    };
    const auto first = write("w1", "100");
    REQUIRE(interop::not_acknowledged(*first).empty());
    const auto second = write("w2", "100,8000,100");
    REQUIRE(interop::not_acknowledged(*second).empty());
    // The sample of key 3 is too large for the reader, so that of key 1 waits behind it.
    second->write_line("ops w3 w1");
    second->write_line("write 0");
    REQUIRE(second->wait_line("WRITTEN 3", interop::patience));
    REQUIRE(interop::not_acknowledged(*write("w4", "100")).empty());
    reader->write_line("exit");
    CHECK(interop::summaries(*reader).at(0).valid == (depth == 1 ? 2 : 3));
}

TEST_CASE("stories: a Cyclone DDS standby sends a new reader what a crashed reader has missed") {
    const interop::World world;
    const auto options = [](interop::Words words) {
        words.insert(words.end(), {"--type", "keyed", "--ownership", "exclusive"});
        return words;
    };
    const auto start_reader = [&] {
        return world.subscriber(interop::Vendor::cyclone,
                                options({"--durability", "transient_local"}));
    };
    const auto first = start_reader();
    const auto standby = world.publisher(interop::Vendor::cyclone,
                                         options({"--durability",
                                                  "transient",
                                                  "--ownership-strength",
                                                  "10",
                                                  "--ops",
                                                  "w1",
                                                  "--wait-matched",
                                                  "1"}));
    REQUIRE(interop::not_acknowledged(*standby).empty());
    first->kill(SIGKILL);
    REQUIRE(first->wait(interop::patience));
    const std::size_t seen = standby->line_count();
    standby->write_line("write 1");
    REQUIRE(standby->wait_line("WRITTEN", interop::patience, seen));
    CHECK(start_reader()->wait_line("SAMPLE", interop::patience));
}

}  // namespace vendor_test
