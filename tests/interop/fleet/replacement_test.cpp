// A blank card, a spare and a dead link, with real daemons: what is kept, and what the status says.
#include "computer.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::replacement_test {

using Catch::Contains;

constexpr Map good{1};

void back_up(const NatsServers& servers, const Map& map) {
    Computer robot(servers, "r1");
    robot.publish(map);
    robot.start_link();
    robot.await("event=TopicSent");
}

test::Ran check_health(Computer& computer, const Words& options = {"--strict"}) {
    Words words{"status", "--check", "--socket", computer.world().directory() / "run/control.sock"};
    words.insert(words.end(), options.begin(), options.end());
    return test::run_tool(words);
}

// Empty `text`: until the strict check passes.
void await_health(Computer& computer, const std::string& text) {
    test::Ran ran;
    const bool is_reached = test::wait_until(
        [&] {
            ran = check_health(computer);
            return (ran.status == 0) == text.empty() && ran.output.find(text) != std::string::npos;
        },
        2 * patience);
    CAPTURE(text, ran.output);
    CHECK(is_reached);
}

TEST_CASE("a blank card that has started SLAM first keeps the backup until someone decides") {
    const NatsServers servers;
    servers.set_up();
    back_up(servers, good);
    Computer robot(servers, "r1");
    robot.publish({2});
    robot.start_link();
    robot.await("event=TopicSent");
    for (unsigned run = 3; run <= 6; ++run) {
        robot.publish({run});
        robot.await("event=TopicSent");
    }
    CHECK_THAT(servers.run({"history", "r1"}).output, Contains("(pinned)"));
    CHECK_THAT(servers.run({"status", "--check"}).output, Contains("r1: BackupNotRestored /map"));
    await_health(robot, "durabilityctl rollback /map 1");
    CHECK(check_health(robot, {}).status == 0);

    CHECK_THAT(run_tool(robot.world(), {"rollback", "/map", "1"}), Contains("is back"));
    CHECK(robot.flaws_of(good) == "");
    await_health(robot, "");
}

TEST_CASE("a spare that was another robot gets this robot's map, and keeps its own as a version") {
    const NatsServers servers;
    servers.set_up();
    back_up(servers, good);
    const auto backup = status_of(servers, "r1").at("topics");
    Computer spare(servers, "r2");
    spare.publish({2});
    spare.start_link();
    spare.await("event=TopicSent");
    spare.kill_link();

    spare.rename("r1");
    spare.start_link();
    spare.await("event=TopicRestored");
    CHECK(spare.has_said("event=LeftoverRemoved topic=/map name=r2"));
    CHECK(spare.flaws_of(good) == "");
    CHECK(status_of(servers, "r1").at("topics") == backup);
    CHECK(status_of(servers, "r1").at("versions") == 0);
    run_tool(spare.world(), {"rollback", "/map"});
    CHECK(spare.flaws_of({2}) == "");
}

TEST_CASE("the overview and the metrics tell of the backup, and of a dead link with unsent state") {
    NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    Computer robot(servers, "r1");
    site.publish({9}, "rt/site_map");
    robot.publish(good);
    site.start_link();
    robot.start_link();
    const Words line{"Backed up ", " s ago; /site_map current; ", "iB free."};
    const std::string overview = run_tool_until(robot.world(), {"status"}, line);
    for (const std::string& part : line)
        CHECK_THAT(overview, Contains(part));
    CHECK_THAT(run_tool(robot.world(), {"metrics"}),
               Contains("fleet_link_up{domain=\"0\"} 1") &&
                   Contains("fleet_unsent_topics{domain=\"0\"} 0") &&
                   Contains("fleet_backup_age_seconds{") && Contains("store_free_bytes{"));

    servers.kill(0);
    CHECK_THAT(run_tool_until(robot.world(), {"status"}, {"fleet link down"}),
               Contains("fleet link down") && !Contains("Needs attention"));
    robot.publish({2});
    await_health(robot, "/map: changes are not backed up");
    CHECK_THAT(run_tool(robot.world(), {"metrics"}),
               Contains("fleet_link_up{domain=\"0\"} 0") &&
                   Contains("fleet_unsent_topics{domain=\"0\"} 1"));
    servers.start(0);
    await_health(robot, "");

    // The link does not come back after a reboot.
    robot.await("event=TopicSent");
    robot.kill_link();
    robot.world().stop_daemon();
    robot.world().start_daemon();
    robot.publish({3});
    await_health(robot, "durability-fleet has not reported");
    CHECK(check_health(robot, {}).status == 0);
    run_tool(robot.world(), {"dismiss", "/map"});
    await_health(robot, "");
}

}  // namespace durability::interop::replacement_test
