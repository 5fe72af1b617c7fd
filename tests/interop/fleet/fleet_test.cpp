// What a fleet promises, and what an operator does.
#include "computer.hpp"

#include "control/transfer_client.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::fleet_test {

using Catch::Contains;

bool has_site_map(const NatsServers& servers, const std::string& name) {
    const auto row = status_of(servers, name);
    return !row.is_null() && row.at("up_to_date") == true;
}

TEST_CASE("a wiped robot gets its state back, and a late reader receives it") {
    const NatsServers servers;
    servers.set_up();
    const Map map{7};
    {
        Computer robot(servers, "r1");
        robot.start_link();
        robot.publish(map);
        robot.await("event=TopicSent topic=/map");
    }
    Computer wiped(servers, "r1");
    wiped.start_link();
    wiped.await("event=TopicRestored topic=/map");
    for (const Vendor vendor : both_vendors)
        CHECK(wiped.flaws_of(map, "rt/map", vendor) == "");
    CHECK(!wiped.has_said("event=TopicSent"));

    CHECK_THAT(run_tool(wiped.world(), {"purge", "/map", "--yes"}),
               Catch::Contains("The purge also reaches the fleet's server"));
    wiped.await("event=TopicDeleted topic=/map");
    CHECK(status_of(servers, "r1").at("topics").empty());
}

TEST_CASE("a map that was confined to its host is restored as confined") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    robot.start_link();
    robot.publish({1});
    robot.await("event=TopicSent");
    Computer wiped(servers, "r1");
    wiped.start_link();
    wiped.await("event=TopicRestored");
    const auto content = control::get({wiped.world().directory() / "run/control.sock"}, "rt/map");
    REQUIRE(content);
    CHECK((*content)->description().groups.at(0).key.stays_on_host);
    CHECK(wiped.flaws_of({1}) == "");
}

TEST_CASE("a site map reaches every robot, also one that was off, and status shows who has it") {
    const NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    Computer r1(servers, "r1");
    Computer r2(servers, "r2");
    for (Computer* computer : {&site, &r1, &r2})
        computer->start_link();
    site.publish({1}, "rt/site_map");
    r1.await("event=TopicReceived topic=/site_map");
    r2.await("event=TopicReceived topic=/site_map");
    r2.kill_link();

    const Map newer{2};
    site.publish(newer, "rt/site_map");
    r1.await("event=TopicReceived topic=/site_map");
    CHECK(r1.flaws_of(newer, "rt/site_map") == "");
    CHECK(test::wait_until([&] { return has_site_map(servers, "r1"); }, patience));
    CHECK(!has_site_map(servers, "r2"));
    CHECK_THAT(servers.run({"status"}).output,
               Contains("s ago") && Contains("up to date") &&
                   Contains("r2: lacks the site's newest state of /site_map"));

    site.kill_link();
    r2.start_link();
    r2.await("event=TopicReceived topic=/site_map");
    CHECK(r2.flaws_of(newer, "rt/site_map") == "");
    CHECK(test::wait_until([&] { return has_site_map(servers, "r2"); }, patience));

    run_tool(site.world(), {"purge", "/site_map", "--yes"});
    site.start_link();
    r1.await("event=TopicDeleted topic=/site_map");
    CHECK(kept_samples(r1.world(), "rt/site_map") == 0);
}

TEST_CASE("a site map waits for a live local publisher") {
    const NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    Computer robot(servers, "r1");
    const auto publisher = robot.start_publisher({9}, "rt/site_map");
    site.publish({1}, "rt/site_map");
    site.start_link();
    robot.start_link();
    robot.await("event=ReceiveFailed topic=/site_map");
    CHECK(robot.has_said("event=LocalPublisher topic=/site_map"));
    CHECK(robot.flaws_of({9}, "rt/site_map") == "");
    meet(*publisher, Fate::ended);
    robot.await("event=TopicReceived topic=/site_map");
    CHECK(robot.flaws_of({1}, "rt/site_map") == "");
}

TEST_CASE(
    "status is true after a slow upload and an import over the site's map, and can be checked") {
    const NatsServers servers;
    servers.set_up();
    const auto passes_check = [&] { return servers.run({"status", "--check"}).status == 0; };
    CHECK(!passes_check());
    Computer site(servers, "site");
    Computer robot(servers, "r1");
    site.start_link();
    robot.start_link("256KiB");
    robot.publish({1, 1'000'000});
    robot.await("event=TopicSent");
    CHECK(status_of(servers, "r1").at("unsent_seconds") == 0);

    const std::array files{servers.path("old.mcap"), servers.path("new.mcap")};
    for (unsigned seed = 0; seed < files.size(); ++seed) {
        site.publish({seed + 1}, "rt/site_map");
        robot.await("event=TopicReceived");
        REQUIRE(servers.run({"export", "site", files.at(seed)}).status == 0);
    }
    CHECK(test::wait_until(passes_check, patience));
    run_tool(robot.world(), {"import", files[0]});
    robot.await("event=LocalChange topic=/site_map");
    CHECK(test::wait_until([&] { return !status_of(servers, "r1").at("problems").empty(); },
                           patience));
    const test::Ran checked = servers.run({"status", "--check"});
    CHECK(checked.status == 69);
    CHECK_THAT(checked.output,
               Contains("outdated") && Contains("problems with r1") && !Contains("up to date"));
    run_tool(robot.world(), {"import", files[1]});
    CHECK(test::wait_until(passes_check, patience));

    run_tool(robot.world(), {"import", files[0]});
    robot.await("event=LocalChange topic=/site_map");
    robot.follow_advice();
    robot.await("event=TopicReceived");
    CHECK(robot.flaws_of({2}, "rt/site_map") == "");
}

TEST_CASE("a map that a new card has published stays, and the former one can be exported") {
    const NatsServers servers;
    servers.set_up();
    {
        Computer robot(servers, "r1");
        robot.start_link();
        robot.publish({1});
        robot.await("event=TopicSent");
    }
    Computer robot(servers, "r1");
    robot.publish({2});
    robot.start_link();
    robot.await("event=LocalStateKept topic=/map");
    robot.await("event=TopicSent");
    CHECK(robot.flaws_of({2}) == "");

    const std::string file = servers.path("former.mcap");
    CHECK_THAT(servers.run({"export", "r1", file, "--former"}).output, Contains("Wrote 1 topic"));
    CHECK_THAT(servers.run({"export", "r1", file}).output, Contains("--force"));
    Computer viewer(servers, "r2");
    run_tool(viewer.world(), {"import", file});
    CHECK(viewer.flaws_of({1}) == "");

    CHECK_THAT(servers.run({"forget", "r1", "--former"}).output, Contains("1 former state"));
    CHECK(status_of(servers, "r1").at("former").empty());
    robot.publish({3});
    robot.await("event=TopicSent");
    CHECK(status_of(servers, "r1").at("versions") == 1);
    CHECK(!robot.has_said("NameInUse"));
    robot.kill_link();
    // The first card's map was never restored.
    CHECK_THAT(servers.run({"forget", "r1"}).output, Contains("Kept 1 pin"));
    CHECK(servers.run({"forget", "r1", "--pinned"}).status == 0);
    CHECK_THAT(servers.run({"status"}).output, Contains("1 replica, 0 B") && Contains("No member"));
}

TEST_CASE("a link waits for its stream and its daemon, and fills a stream that was lost") {
    NatsServers servers;
    Computer robot(servers, "r1");
    robot.start_link();
    robot.await("'sudo durability-fleet setup'");
    robot.publish({1});
    servers.set_up();
    robot.await("event=TopicSent");
    robot.world().stop_daemon();
    robot.await("event=DaemonUnavailable");
    robot.world().start_daemon();
    robot.await("event=DaemonAvailable");

    servers.kill(0);
    servers.erase_storage(0);
    servers.start(0);
    servers.set_up();
    robot.await("event=TopicSent");
    CHECK(!robot.has_said("event=TopicDeleted"));
    CHECK(flaws_after_new_card(servers, {1}) == "");
}

}  // namespace durability::interop::fleet_test
