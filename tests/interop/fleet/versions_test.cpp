// The good map can be had back from the server.
#include "computer.hpp"

#include "exchange/foreign_mcap.hpp"
#include "support/netns.hpp"
#include "support/pseudo_terminal.hpp"

#include <catch2/catch.hpp>

#include <cstdlib>
#include <fstream>

namespace durability::interop::fleet_versions_test {

using Catch::Contains;

constexpr Map good{1};

void send(Computer& computer, const Map& map, const std::string& topic = "rt/map") {
    computer.publish(map, topic);
    computer.await("event=TopicSent");
}

void send_from_an_old_card(const NatsServers& servers, const Map& map) {
    Computer robot(servers, "r1");
    robot.publish(map);
    robot.start_link();
    robot.await("event=TopicSent");
}

// Of the member's first topic, newest first.
std::vector<int> version_numbers(const NatsServers& servers,
                                 const std::string& name,
                                 bool is_pinned = false) {
    const auto history = nlohmann::json::parse(servers.run({"history", name, "--json"}).output);
    std::vector<int> numbers;
    for (const auto& version : history.at("topics").at(0).at("versions")) {
        if (version.at("is_pinned") == is_pinned) numbers.push_back(version.at("number"));
    }
    return numbers;
}

TEST_CASE("the good map comes back when SLAM has started after a restore") {
    const NatsServers servers;
    servers.set_up();
    send_from_an_old_card(servers, good);
    Computer robot(servers, "r1");
    robot.start_link();
    robot.await("event=TopicRestored");
    CHECK_THAT(robot.roll_back({"/map"}).output, Contains("no earlier version of /map"));

    const auto slam = robot.start_publisher({2}, "rt/map");
    robot.await("event=TopicSent");
    slam->write_line("write 1");
    robot.await("event=TopicSent");
    CHECK(version_numbers(servers, "r1") == std::vector{1});
    CHECK_THAT(robot.run({"history", "map"}).output,
               Contains("/map of r1") && Contains("current") && Contains("/map_server"));

    const test::Ran early = robot.roll_back({"/map"});
    CHECK(early.status == 75);
    CHECK_THAT(early.output, Contains("/map_server publishes /map"));
    meet(*slam, Fate::ended);
    CHECK_THAT(servers.run({"rollback", "r1", "/map"}).output, Contains("on r1, run"));
    CHECK_THAT(robot.roll_back({"/mpa"}).output, Contains("did you mean /map?"));
    CHECK_THAT(robot.roll_back({"/map", "7"}).output, Contains("has no version 7"));
    CHECK_THAT(robot.roll_back({"/map"}).output, Contains("/map is back at version 1"));
    CHECK(robot.flaws_of(good) == "");
    robot.await("event=TopicSent");
    CHECK(version_numbers(servers, "r1") == std::vector{2, 1});
    robot.kill_link();
    CHECK(flaws_after_new_card(servers, good) == "");
}

TEST_CASE("the good map comes back when two blank cards in a row have started SLAM first") {
    const NatsServers servers;
    servers.set_up();
    send_from_an_old_card(servers, good);
    send_from_an_old_card(servers, {2});
    Computer robot(servers, "r1");
    robot.publish({3});
    robot.start_link();
    robot.await("event=TopicSent");
    // Each backup became a pin before it was replaced.
    CHECK(version_numbers(servers, "r1", true) == std::vector{3, 1});
    CHECK(version_numbers(servers, "r1") == std::vector{4, 2});

    Computer viewer(servers, "r2");
    const std::string file = servers.path("version.mcap");
    for (const auto& [options, map] :
         {std::pair{Words{"--version", "1"}, good}, {Words{"--former"}, Map{2}}}) {
        Words words{"export", "r1", file, "--force"};
        words.insert(words.begin(), options.begin(), options.end());
        CHECK_THAT(servers.run(words).output, Contains("Wrote 1 topic"));
        run_tool(viewer.world(), {"import", file});
        CHECK(viewer.flaws_of(map) == "");
    }
    CHECK(robot.roll_back({"r1", "/map", "--version=1"}).status == 0);
    CHECK(robot.flaws_of(good) == "");
}

TEST_CASE("a wrong site map is rolled back on both robots, also after restarts and a purge") {
    const NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    Computer r1(servers, "r1");
    Computer r2(servers, "r2");
    for (Computer* computer : {&site, &r1, &r2})
        computer->start_link();
    const auto expect_on_robots = [&](const Map& map) {
        for (Computer* robot : {&r1, &r2}) {
            robot->await("event=TopicReceived");
            CHECK(robot->flaws_of(map, "rt/site_map") == "");
        }
    };
    // The wrong map's publisher starts twice.
    for (const Map& map : {good, Map{2}, Map{2}}) {
        send(site, map, "rt/site_map");
        expect_on_robots(map);
    }
    CHECK(version_numbers(servers, "site") == std::vector{1});
    CHECK_THAT(r1.roll_back({"/site_map"}).output, Contains("is the site's"));
    CHECK(site.roll_back({"/site_map"}).status == 0);
    expect_on_robots(good);

    run_tool(site.world(), {"purge", "/site_map", "--yes"});
    r1.await("event=TopicDeleted");
    r2.await("event=TopicDeleted");
    CHECK_THAT(r1.run({"history", "site", "/site_map"}).output, Contains("(purged)"));
    CHECK(site.roll_back({"/site_map"}).status == 0);
    expect_on_robots(good);
}

TEST_CASE("on a terminal, forget asks before it deletes a backup") {
    const NatsServers servers;
    servers.set_up();
    send_from_an_old_card(servers, good);
    send_from_an_old_card(servers, {2});
    std::ofstream(servers.path("site.yaml")) << servers.settings_of("site");
    const auto answer = [&](Words words, std::string_view keys) {
        words.insert(words.end(), {"--config", servers.path("site.yaml")});
        test::TerminalProcess terminal(test::program_path("durability-fleet"), words, {}, 100, 24);
        if (!keys.empty()) REQUIRE(terminal.wait_for("Delete? [y/N]", patience));
        terminal.type(keys);
        return terminal.wait(patience);
    };
    CHECK(answer({"forget", "r1"}, "\n") == 69);
    CHECK(answer({"forget", "r1", "--former"}, "n\n") == 69);
    CHECK(version_numbers(servers, "r1") == std::vector{2});
    CHECK(answer({"forget", "r1", "--former"}, "y\n") == 0);
    CHECK(version_numbers(servers, "r1").empty());
    CHECK(version_numbers(servers, "r1", true) == std::vector{1});
    CHECK(answer({"forget", "r1", "--yes"}, "") == 0);
    CHECK(status_of(servers, "r1").is_null());
}

TEST_CASE("a node whose name follows its first sample makes one new state") {
    const NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    site.start_link();
    send(site, {1}, "rt/site_map");
    // A new link sends at once. The old one would wait for `every`, and by then the name is known.
    site.kill_link();
    site.start_link();
    site.await("event=LinkUp");
    const auto restarted = site.world().publisher(Vendor::cyclone,
                                                  {"--topic",
                                                   "rt/site_map",
                                                   "--durability",
                                                   "transient_local",
                                                   "--history",
                                                   "keep_last:1",
                                                   "--late-node",
                                                   "map_server",
                                                   "--count",
                                                   "1",
                                                   "--seed",
                                                   "2",
                                                   "--loopback",
                                                   "no",
                                                   "--wait-matched",
                                                   "1"});
    site.await("event=TopicSent");
    CHECK(kept_samples(site.world(), "rt/site_map") == 1);
    CHECK(version_numbers(servers, "site") == std::vector{1});
}

// Each archive has the server's storage, and the stores and ledgers of the site and of r1. The map
// of r1 has seed 2, its version seed 1, and the site's map seed 3, or 5 after 3 and 4.
TEST_CASE("the stream and the ledgers of each format open whole", "[servers]") {
    const bool is_first = GENERATE(true, false);
    const Map site_map{is_first ? 3U : 5U, 2'000};
    test::reserve_ports_through_domain(102);  // the stores are those of domains 101 and 102
    NatsServers servers;
    servers.kill(0);
    servers.erase_storage(0);
    const char* archive =
        is_first ? "tests/released/04dbdaa/fleet-state.tar.gz" : "tests/fleet/format-2.tar.gz";
    need_success({"tar",
                  {"-xzf", test::source_path(archive), "--no-same-owner", "-C", servers.path("")},
                  {}});
    std::filesystem::rename(servers.path("server"), servers.path("storage-0"));
    servers.start(0);
    const auto upgraded = [&](const std::string& name, std::uint32_t domain) {
        const auto world = std::make_shared<World>(domain, keep_maps, "");
        constexpr auto recursive = std::filesystem::copy_options::recursive;
        std::filesystem::copy(servers.path(name + "/state"), world->state_directory(), recursive);
        std::filesystem::copy(
            servers.path(name + "/fleet"), world->directory() / "fleet", recursive);
        world->start_daemon();
        auto computer = std::make_unique<Computer>(servers, name, world);
        computer->start_link();
        computer->await("event=LinkUp");
        return computer;
    };
    const auto site = upgraded("site", 101);
    const auto robot = upgraded("r1", 102);
    CHECK(test::wait_until(
        [&] {
            return servers.run({"status", "--check"}).status == 0;
        },
        patience));
    CHECK(version_numbers(servers, "r1") == std::vector{1});
    CHECK(version_numbers(servers, "site") == (is_first ? std::vector<int>{} : std::vector{2, 1}));
    for (const char* event : {"NewIncarnation", "LedgerDamaged", "event=Topic", "NameInUse"})
        CHECK(!(site->has_said(event) || robot->has_said(event)));

    CHECK(robot->roll_back({"/map"}).status == 0);
    CHECK(robot->flaws_of({1}) == "");
    robot->await("event=TopicSent");
    CHECK(robot->roll_back({"/map"}).status == 0);
    CHECK(robot->flaws_of({2}) == "");
    send(*site, {9}, "rt/site_map");
    robot->await("event=TopicReceived");
    CHECK(site->roll_back({"/site_map"}).status == 0);
    robot->await("event=TopicReceived");
    CHECK(robot->flaws_of(site_map, "rt/site_map") == "");
}

// ../mcap/with_reader.sh runs this case. Only the robot has the message's definition.
TEST_CASE("an export is decoded by a reader of other authors", "[.][reader]") {
    const char* const program = std::getenv("MCAP_READER_PROGRAM");
    const char* const script = std::getenv("MCAP_READER_SCRIPT");
    REQUIRE((program != nullptr && script != nullptr));
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    robot.send("'/*map'");
    robot.receive("[]");
    robot.start_link();
    const auto send_as = [&](const char* topic, const char* type) {
        const std::string payload = servers.path("payload");
        std::ofstream(payload) << test::text_of(test::transforms({"laser"}, 1.5));
        const auto writer = robot.world().publisher(Vendor::fastdds,
                                                    {"--topic",
                                                     topic,
                                                     "--type-name",
                                                     type,
                                                     "--durability",
                                                     "transient_local",
                                                     "--count",
                                                     "1",
                                                     "--payload",
                                                     payload,
                                                     "--type-information",
                                                     "no"});
        robot.await("event=TopicSent");
    };
    const std::string file = servers.path("r1.mcap");
    send_as("rt/frame_map", "tf2_msgs::msg::dds_::TFMessage_");
    CHECK_THAT(servers.run({"export", "r1", file}).output,
               Contains("Wrote 1 topic") && !Contains("cannot decode"));
    const std::string text = need_success({program, {script, file}, {}});
    CHECK_THAT(
        text,
        Contains("/frame_map tf2_msgs/msg/TFMessage") && Contains("laser") && Contains("1.5"));
    if (std::string_view(program) != "node") return;
    CHECK_THAT(text, Contains("profile \"ros2\""));

    send_as("rt/plain_map", "Plain");
    CHECK_THAT(servers.run({"export", "r1", file, "--force"}).output,
               Contains("Wrote 2 topics") && Contains("viewers cannot decode Plain"));
    CHECK_THAT(need_success({program, {script, file}, {}}),
               Contains("profile \"\"") && Contains("laser"));
}

}  // namespace durability::interop::fleet_versions_test
