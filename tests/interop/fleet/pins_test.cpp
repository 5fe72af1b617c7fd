// A pinned map reaches the server, stays there, and comes back as a pin.
#include "computer.hpp"

#include "base/clock.hpp"

#include <catch2/catch.hpp>

#include <filesystem>

namespace durability::interop::pins_test {

using Catch::Contains;

constexpr Map good{1, 600'000};

// The numbers of the pins of r1's map.
Words pins_on_server(const NatsServers& servers) {
    const test::Ran ran = servers.run({"history", "r1", "/map", "--json"});
    INFO(ran.output);
    REQUIRE(ran.status == 0);
    const auto history = nlohmann::json::parse(ran.output);
    Words numbers;
    for (const auto& version : history.at("topics").at(0).at("versions")) {
        if (version.at("is_pinned") == true) numbers.push_back(version.at("number").dump());
    }
    return numbers;
}

nlohmann::json oldest_local_version(Computer& robot) {
    const auto history =
        nlohmann::json::parse(run_tool(robot.world(), {"history", "/map", "--json"}));
    const auto& versions = history.at("histories").at(0).at("versions");
    REQUIRE(!versions.empty());
    return versions.back();
}

void pin_the_good_map(Computer& robot) {
    robot.publish(good);
    const MonoTime published = system_now().mono;
    robot.start_link();
    robot.await("event=TopicSent");
    REQUIRE(test::wait_until([&] { return system_now().mono - published > 1s; }, patience));
    REQUIRE_THAT(run_tool(robot.world(), {"pin", "/map"}), Contains("is pinned"));
    robot.await("event=PinSent");
}

TEST_CASE("a pinned map survives five mornings of SLAM and a dead card") {
    const NatsServers servers;
    servers.set_up();
    nlohmann::json pin;
    {
        Computer old_card(servers, "r1");
        pin_the_good_map(old_card);
        for (unsigned morning = 2; morning <= 6; ++morning) {
            old_card.publish({morning});
            old_card.await("event=TopicSent");
        }
        pin = oldest_local_version(old_card);
        const std::int64_t stood = pin.at("stood_ns");
        CHECK(stood >= 1'000'000'000);
        pin["stood_ns"] = stood - stood % 1'000'000'000;  // the fleet's format has whole seconds
    }
    CHECK_THAT(servers.run({"history", "r1"}).output, Contains("(pinned)"));
    Computer robot(servers, "r1");
    robot.start_link();
    robot.await("event=TopicRestored");
    robot.await("event=PinRestored");
    CHECK(oldest_local_version(robot) == pin);
    CHECK(robot.flaws_of({6}) == "");
    CHECK_THAT(run_tool(robot.world(), {"rollback", "/map", "1"}), Contains("is back"));
    CHECK(robot.flaws_of(good) == "");

    run_tool(robot.world(), {"unpin", "/map"});
    robot.await("event=PinDeleted");
    CHECK(pins_on_server(servers).empty());
    CHECK(!robot.has_said("PinSent"));
}

TEST_CASE("a pin that a store loses comes back, and one that is purged off-line does not") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    pin_the_good_map(robot);
    robot.world().stop_daemon();
    std::filesystem::path file;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(robot.world().state_directory())) {
        if (entry.path().extension() == ".pinned") file = entry.path();
    }
    REQUIRE(std::filesystem::remove(file));
    robot.world().start_daemon();
    robot.await("event=PinRestored");

    run_tool(robot.world(), {"purge", "/map", "--yes"});
    robot.await("event=TopicDeleted");
    CHECK(robot.roll_back({"/map", pins_on_server(servers).at(0)}).status == 0);
    CHECK(robot.flaws_of(good) == "");

    robot.kill_link();
    CHECK_THAT(run_tool(robot.world(), {"purge", "/map", "--yes", "--pinned"}),
               Contains("(1 pinned)"));
    robot.world().kill_daemon();
    robot.world().start_daemon();
    robot.start_link();
    robot.await("event=PinDeleted");
    CHECK(!robot.has_said("PinRestored"));
}

TEST_CASE("forget deletes pins only with --pinned") {
    const NatsServers servers;
    servers.set_up();
    {
        Computer old_card(servers, "r1");
        pin_the_good_map(old_card);
    }
    CHECK_THAT(servers.run({"forget", "r1", "--former", "--yes"}).output, Contains("Kept 1 pin"));
    CHECK_THAT(servers.run({"forget", "r1", "--yes"}).output,
               Contains("Removed r1") && Contains("Kept 1 pin"));
    const std::string file = servers.path("pin.mcap");
    CHECK(servers.run({"export", "r1", file}).status == 69);
    CHECK(servers.run({"export", "r1", file, "--version", pins_on_server(servers).at(0)}).status ==
          0);
    {
        Computer robot(servers, "r1");
        robot.start_link();
        robot.await("event=PinRestored");
        run_tool(robot.world(), {"rollback", "/map"});
        CHECK(robot.flaws_of(good) == "");
    }
    CHECK_THAT(servers.run({"forget", "r1", "--pinned", "--yes"}).output,
               Contains("Removed 1 pin"));
    const auto status = nlohmann::json::parse(servers.run({"status", "--json"}).output);
    CHECK(status.at("stream").at("bytes") == 0);
}

}  // namespace durability::interop::pins_test
