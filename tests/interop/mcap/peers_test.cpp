// What stock writers wrote reaches stock readers through a file.
#include "commands.hpp"
#include "interop/instances.hpp"
#include "interop/security/secured_world.hpp"

#include "exchange/file_stream.hpp"
#include "exchange/foreign_mcap.hpp"
#include "exchange/state_file.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <fstream>

namespace durability::interop::mcap_peers_test {
namespace {

using Catch::Contains;

std::unique_ptr<test::Process> latched_reader(
    const World& world, Vendor vendor, const std::string& topic, int count, Words more = {}) {
    more.insert(
        more.end(),
        {"--topic", topic, "--durability", "transient_local", "--expect", std::to_string(count)});
    return world.subscriber(vendor, more);
}

// Five samples from each vendor, and three instances of which one is disposed.
std::string export_robot(World& robot) {
    robot.start_daemon();
    for (const Vendor vendor : both_vendors) {
        record(robot,
               vendor,
               {"--topic",
                fmt::format("latched_{}", name(vendor)),
                "--count",
                "5",
                "--size",
                "70000"});
    }
    Operator keyed(robot, Vendor::cyclone, "latched_keys", "StringKey", {"--autodispose", "no"});
    keyed.wait_matched(1);
    keyed.run("w1 w2 w3 d2");
    keyed.wait_acknowledged();
    std::string file = robot.directory() / "robot.mcap";
    output_of(tool_in(robot, {"export", file}));
    robot.stop_daemon();
    return file;
}

void check_late_readers(const World& world) {
    std::vector<std::unique_ptr<test::Process>> readers;
    for (const Vendor reader : both_vendors) {
        for (const Vendor writer : both_vendors)
            readers.push_back(
                latched_reader(world, reader, fmt::format("latched_{}", name(writer)), 5));
    }
    for (const auto& reader : readers)
        CHECK(flaws(*reader, 5) == "");
}

TEST_CASE("an imported backup reaches present and late readers", "[quick]") {
    World robot(serve_latched);
    const std::string file = export_robot(robot);
    World replacement(serve_latched);
    replacement.start_daemon();
    const auto present = latched_reader(replacement, Vendor::fastdds, "latched_cyclone", 5);
    CHECK_THAT(run_tool_until(replacement, {"explain", "latched_cyclone"}, {"Fast DDS"}),
               Contains("Fast DDS"));
    output_of(tool_in(replacement, {"import", file}));
    CHECK(flaws(*present, 5) == "");
    check_late_readers(replacement);
    CHECK_THAT(run_tool(replacement, {"echo", "latched_keys"}),
               Contains("seq: 1\n") && !Contains("seq: 2\n") && Contains("seq: 3\n"));
    CHECK_THAT(run_tool(replacement, {"instances", "latched_keys"}), Contains("disposed"));
}

TEST_CASE("an import does not override a live publisher") {
    World robot("  - {topic: /map}\n");
    robot.start_daemon();
    const Words options{"--topic", "rt/map", "--history", "keep_last:1", "--count", "1"};
    record(robot, Vendor::cyclone, options);
    const std::string file = robot.directory() / "old.mcap";
    output_of(tool_in(robot, {"export", file}));
    Words newer = options;
    newer.insert(newer.end(), {"--durability", "transient_local", "--start-seq", "50"});
    const auto live = robot.publisher(Vendor::cyclone, newer);
    REQUIRE(not_acknowledged(*live) == "");
    CHECK_THAT(output_of(tool_in(robot, {"import", file}), 75), Contains("not imported, because"));
    const auto reader = latched_reader(robot, Vendor::cyclone, "rt/map", 1, {"--settle", "1"});
    const Summary summary = summaries(*reader).at(0);
    CHECK(summary.valid == 1);
    CHECK(summary.lowest == 50);
}

TEST_CASE("play serves an exported file to present and late readers") {
    World robot(serve_latched);
    const std::string file = export_robot(robot);
    const World desk;
    std::vector<std::unique_ptr<test::Process>> present;
    present.reserve(both_vendors.size());
    for (const Vendor vendor : both_vendors)
        present.push_back(latched_reader(desk, vendor, "latched_fastdds", 5));
    test::Process play(tool_in(desk, {"play", file, "--domain", std::to_string(desk.domain())}));
    if (!play.wait_line("Serving", patience)) FAIL(play.output());
    for (const auto& reader : present)
        CHECK(flaws(*reader, 5) == "");
    check_late_readers(desk);
    play.kill(SIGINT);
    CHECK(play.wait(patience).value_or(test::Ended{}).status == 0);
}

TEST_CASE("play serves the state that a bag had at a moment", "[quick]") {
    // The peers check the payload of each sample, so a stock writer makes the messages.
    World robot("  - {topic: /map, contract: {depth: 3}}\n");
    robot.start_daemon();
    const Words type{"--type-name", "maps::msg::dds_::Map_"};
    record(robot, Vendor::fastdds, {"--topic", "rt/map", "--count", "3", type[0], type[1]});
    const std::string path = robot.directory() / "bag.mcap";
    output_of(tool_in(robot, {"export", path}));
    auto source = exchange::FileSource::open(path).value();
    const auto state = exchange::StateFile::open(source).value();
    const auto content = state->content(0);
    test::ForeignMcap bag;
    const std::uint16_t channel = bag.channel("/map", "maps/msg/Map", test::offering("1"));
    for (const std::uint64_t second : {100U, 110U, 120U})
        bag.message(channel, second * 1'000'000'000, content->next().value()->payload);
    bag.chunk("lz4");
    std::ofstream(path) << test::text_of(bag.finish());

    const World desk;
    test::Process play(
        tool_in(desk, {"play", path, "--at", "15s", "--domain", std::to_string(desk.domain())}));
    if (!play.wait_line("Serving", patience)) FAIL(play.output());
    for (const Vendor vendor : both_vendors) {
        const auto reader = latched_reader(desk, vendor, "rt/map", 1, type);
        const Summary summary = summaries(*reader).at(0);
        CHECK(summary.valid == 1);
        CHECK(summary.bad == 0);
        CHECK(summary.lowest == 2);
    }
    play.kill(SIGTERM);
    CHECK(play.wait(patience).value_or(test::Ended{}).status == 0);
}

TEST_CASE("a secured topic is exported only by name, and stays protected") {
    SecuredWorld robot;
    robot.start_daemon();
    const Node node;
    robot.record({node}, 3);
    const std::string file = robot.directory() / "secret.mcap";
    CHECK_THAT(output_of(tool_in(robot, {"export", file, "--topic", "latched_*"})),
               Contains("recorded under DDS Security") && Contains("of 0 topics"));
    output_of(tool_in(robot, {"export", file, "--force", "--topic", node.topic()}));
    using std::filesystem::perms;
    CHECK(std::filesystem::status(file).permissions() == (perms::owner_read | perms::owner_write));

    World open(serve_latched);
    open.start_daemon();
    CHECK_THAT(output_of(tool_in(open, {"import", file})), Contains("adopt"));
    const auto outsider =
        latched_reader(open, Vendor::cyclone, node.topic(), 3, {"--timeout", "3"});
    CHECK(summaries(*outsider).at(0).valid == 0);

    output_of(tool_in(robot, {"purge", node.topic(), "--yes"}));
    output_of(tool_in(robot, {"import", file}));
    CHECK(robot.late_flaws({node}, {node}, 3) == "");
}

}  // namespace
}  // namespace durability::interop::mcap_peers_test
