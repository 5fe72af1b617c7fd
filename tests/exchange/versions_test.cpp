// history, rollback, pin, unpin and wait on the command line, with a daemon and without.
#include "robot.hpp"

#include <catch2/catch.hpp>

namespace durability::test::versions_test {
namespace {

using namespace offline;
using Catch::Contains;
using Payloads = std::vector<Buffer>;
using Words = std::vector<std::string>;

void import_floors(const Robot& robot, const Words& floors) {
    for (const std::string& floor : floors)
        succeeded(robot.tool({"import", robot.file_with({latched("rt/map", floor)})}));
}

TEST_CASE("a rollback brings a version back, and can itself be undone") {
    const bool has_daemon = GENERATE(true, false);
    CAPTURE(has_daemon);
    Robot robot;
    robot.start();
    import_floors(robot, {"first", "second", "third"});
    if (!has_daemon) robot.stop();
    if (has_daemon) failed(75, run_tool({"rollback", "/map", "--state-dir", robot.store()}));
    const auto run = [&](Words words) {
        if (!has_daemon) words.insert(words.end(), {"--state-dir", robot.store()});
        return has_daemon ? robot.tool(words) : run_tool(words);
    };
    const auto exported = [&](const Words& more) {
        const std::string file = robot.folder.path("out.mcap");
        Words words{"export", file, "--force", "--topic", "/map"};
        words.insert(words.end(), more.begin(), more.end());
        succeeded(run(words));
        return topics_in(file).at(0).payloads();
    };
    CHECK_THAT(succeeded(run({"history", "/map"})),
               Contains("\ncurrent ") && Contains("\n2 ") && Contains("\n1 ") && !Contains("\n3 "));
    CHECK(exported({"--version", "1"}) == Payloads{string_message("first")});
    CHECK(succeeded(run({"echo", "/map", "--version", "1"})) != succeeded(run({"echo", "/map"})));
    failed(69, run({"rollback", "/map", "9"}));
    failed(64, run({"rollback", "/map", "last"}));
    CHECK_THAT(failed(69, run({"history", "/mpa"})), Contains("/map"));
    succeeded(run({"rollback", "/map", "1", "--dry-run"}));
    CHECK(exported({}) == Payloads{string_message("third")});

    CHECK_THAT(succeeded(run({"rollback", "/map", "1"})),
               Contains("/map is back at version 1") && Contains("/map 3\n"));
    CHECK(exported({}) == Payloads{string_message("first")});
    succeeded(run({"rollback", "/map"}));
    CHECK(exported({}) == Payloads{string_message("third")});
    CHECK(exported({"--version", "2"}) == Payloads{string_message("second")});

    CHECK_THAT(succeeded(run({"pin", "/map", "2"})), Contains("is pinned"));
    CHECK_THAT(succeeded(run({"purge", "/map", "--pinned", "--dry-run"})),
               Contains("versions (1 pinned)"));
    CHECK_THAT(succeeded(run({"purge", "/map", "--yes"})), Contains("1 pinned version stays"));
    CHECK_THAT(succeeded(run({"purge", "/map", "--json"})), Contains(R"("kept_pins":1)"));
    CHECK(exported({"--version", "2"}) == Payloads{string_message("second")});
    CHECK_THAT(succeeded(run({"purge", "/map", "--pinned", "--yes"})),
               Contains("1 version (1 pinned)"));
    failed(69, run({"echo", "/map", "--version", "2"}));
}

TEST_CASE("the daemon sends the rows of one topic alone, by either of its names") {
    Robot robot;
    robot.start();
    import_floors(robot, {"first"});
    succeeded(robot.tool({"import", robot.file_with({latched("rt/other/map", "second")})}));
    const auto topics_for = [&](const std::string& name) {
        const auto reply = control::ask<ServiceStatus>(
            robot.socket(), {.command = control::Command::topics, .topic = name});
        Words topics;
        for (const TopicStatus& row : reply.value().data.domains.at(0).topics)
            topics.push_back(row.topic);
        return topics;
    };
    CHECK(topics_for("").size() == 2);
    CHECK(topics_for("/map") == Words{"rt/map"});
    CHECK(topics_for("rt/other/map") == Words{"rt/other/map"});
    CHECK(topics_for("/none").empty());
}

TEST_CASE("a pinned state stays, and the rule says how many others do") {
    Robot robot;
    robot.folder.write("durabilityd.yaml",
                       "topics:\n  - {topic: /map, storage: disk, versions: 1}\n");
    robot.start();
    const auto numbers = [&] {
        std::vector<std::uint64_t> all;
        const Histories histories = control::history({robot.socket()}, "rt/map").value();
        for (const TopicVersion& version : histories.domains.at(0).versions)
            all.push_back(version.number);
        return all;
    };
    import_floors(robot, {"good"});
    CHECK_THAT(succeeded(robot.tool({"pin", "/map"})), Contains("Version 1 of /map"));
    import_floors(robot, {"a", "b", "c"});
    CHECK(numbers() == std::vector<std::uint64_t>{3, 1});
    CHECK_THAT(succeeded(robot.tool({"history", "/map"})), Contains("pinned"));
    succeeded(robot.tool({"unpin", "/map"}));
    CHECK(numbers() == std::vector<std::uint64_t>{3});
}

TEST_CASE("a pin outlasts a disk limit that leaves no space for it") {
    Robot robot;
    robot.start();
    const std::string good(100'000, 'g');
    import_floors(robot, {good});
    succeeded(robot.tool({"pin", "/map"}));
    import_floors(robot, {"small"});
    robot.stop();
    robot.folder.write("durabilityd.yaml",
                       "limits: {total_bytes_disk: 90000, sample_size: 65536}\n"
                       "topics:\n  - {topic: /map, storage: disk}\n");
    robot.start();
    const std::string newer = robot.file_with({latched("rt/map", "newer")});
    CHECK_THAT(failed(70, robot.tool({"import", newer})), Contains("cannot be saved as a version"));
    succeeded(robot.tool({"purge", "/map"}));
    import_floors(robot, {"newer"});
    const auto pin = control::get({robot.socket()}, "rt/map", 1);
    REQUIRE(pin);
    CHECK((Content(**pin).payloads() == Payloads{string_message(good)}));
    CHECK_THAT(failed(70, robot.tool({"pin", "/map"})), Contains("limits.total_bytes_disk"));
}

TEST_CASE("the seventeenth pin of a topic is refused") {
    Robot robot;
    robot.start();
    for (int floor = 1; floor <= 16; ++floor) {
        const Content content = latched("rt/map", std::to_string(floor));
        ContentReader reader(content);
        REQUIRE(control::put({robot.socket()}, reader, {}));
        REQUIRE(control::set_pinned({robot.socket()}, "rt/map", 0, true));
    }
    CHECK_THAT(succeeded(robot.tool({"pin", "/map"})), Contains("Version 16 "));
    import_floors(robot, {"17", "18"});
    CHECK_THAT(failed(70, robot.tool({"pin", "/map"})), Contains("at most 16 pins; unpin"));
    failed(70, robot.tool({"pin", "/map", "17"}));
    succeeded(robot.tool({"unpin", "/map", "3"}));
    succeeded(robot.tool({"pin", "/map", "17"}));
}

TEST_CASE("wait ends when the topic has a value, also if it starts before the daemon") {
    Robot robot;
    CHECK_THAT(failed(75, robot.tool({"wait", "/map", "--timeout", "0.2"})),
               Contains("waiting for the daemon") && Contains("no value"));
    Process waiting(
        {program_path("durabilityctl"), {"wait", "/map", "--socket", robot.socket()}, {}});
    robot.start();
    succeeded(robot.tool({"import", robot.file_with({latched("rt/other", "x")})}));
    failed(75, robot.tool({"wait", "/map", "--timeout", "500ms"}));
    CHECK_FALSE(waiting.wait(std::chrono::seconds{0}).has_value());
    import_floors(robot, {"restored"});
    CHECK(waiting.wait(patience).value_or(Ended{1}).status == 0);
}

}  // namespace
}  // namespace durability::test::versions_test
