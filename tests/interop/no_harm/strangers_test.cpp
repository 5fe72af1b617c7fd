// Another host replaces no kept map, and gets nothing that the nodes' settings keep from it.
#include "scenario.hpp"

#include "support/file_content.hpp"
#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>
#include <regex>

namespace durability::interop::no_harm::strangers_test {
namespace {

constexpr std::string_view keep_map = "  - {topic: /map, storage: disk}\n";

// Runs durabilityctl on the host, with these variables.
std::string run_there(Host& host, const Words& variables, const Words& arguments) {
    Words words{"env"};
    words.insert(words.end(), variables.begin(), variables.end());
    words.push_back(program_under_test("durabilityctl"));
    words.insert(words.end(), arguments.begin(), arguments.end());
    words.insert(words.end(), {"--socket", host.world().directory() / "run/control.sock"});
    const auto tool = host.launch(words);
    const auto ended = tool->wait(patience);
    expect(ended && ended->status == 0,
           fmt::format("{} succeeds: {}", arguments.front(), tool->output()));
    return tool->output();
}

TEST_CASE("a laptop's map becomes a version, and the robot's stays", "[maps]") {
    for_each_vendor_and_end([](Site& site, Vendor vendor, Fate fate) {
        Host& robot = site.robot;
        robot.start_daemon(keep_map);
        latch_and_end(robot, Node(robot, vendor, "map_server"), "/map", "factory", Fate::ended);
        latch_and_end(robot, Node(site.remote, vendor, "map_server"), "/map", "simulation", fate);
        robot.await_live_writers("/map", 0);
        expect_late_subscribers(robot, {{"/map", {"factory"}}});
        robot.reboot();
        expect_late_subscribers(robot, {{"/map", {"factory"}}});
        robot.await_output({"status"}, "a node on 192.0.2.2 has published another map");
        run_there(robot, {}, {"rollback", "/map"});
        expect_late_subscribers(robot, {{"/map", {"simulation"}}});
        run_there(robot, {}, {"dismiss", "/map"});
        robot.await_output({"status", "--check", "--strict"}, "Healthy");
    });
}

TEST_CASE("a robot that is switched off beside a laptop has its own map afterwards", "[maps]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(keep_map);
        // The laptop is first, and outlives the robot's node.
        Node simulation(site.remote, vendor, "simulation");
        latch_named(robot, simulation, "/map", "simulation");
        latch_and_end(robot, Node(robot, vendor, "slam"), "/map", "factory", Fate::ended);
        watch(2s);
        robot.world().kill_daemon();
        simulation.end(Fate::killed);
        std::filesystem::remove_all(robot.world().directory() / "run");
        std::filesystem::create_directory(robot.world().directory() / "run");
        robot.world().start_daemon();
        expect_late_subscribers(robot, {{"/map", {"factory"}}});
    });
}

TEST_CASE("another host replaces a map that came from there, or if it is trusted", "[maps]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon(keep_map);
        const auto publish = [&](const Host& host, const std::string& map) {
            latch_and_end(robot, Node(host, vendor, "node_" + map), "/map", map, Fate::ended);
            robot.await_live_writers("/map", 0);
            expect_late_subscribers(robot, {{"/map", {map}}});
        };
        publish(site.remote, "first");
        publish(site.remote, "second");
        publish(robot, "own");
        run_there(robot, {}, {"purge", "/map", "--yes"});
        publish(site.remote, "third");
        publish(robot, "again");
        robot.world().configure(keep_map, "trusted_hosts: [192.0.2.0/24]\n");
        run_there(robot, {}, {"reload"});
        publish(site.remote, "trusted");
        robot.await_output({"status", "--check", "--strict"}, "Healthy");
    });
}

TEST_CASE("a confined node that starts before the network stays confined", "[H3]") {
    if (const std::string reason = no_hosts(); !reason.empty()) return test::skip_test(reason);
    const std::string confinement = GENERATE("localhost_only", "localhost_range");
    CAPTURE(confinement);
    Host robot("robot", 1);
    const Host laptop("laptop", 2);
    robot.start_daemon(keep_map);
    latch_and_end(robot,
                  Node(robot, Vendor::fastdds, "map_server", {confinement}),
                  "/map",
                  "own",
                  Fate::ended);
    robot.connect_to(laptop);
    // These nodes may have the new address before the daemon knows it as its own.
    expect_late_subscribers(robot, {{"/map", {"own"}}});
    Node viewer(laptop, Vendor::cyclone, "viewer");
    robot.await_output({"explain", "/map"}, viewer.subscribe("/map"));
    watch();
    CHECK(viewer.received("/map").empty());
}

TEST_CASE("a map that is imported on a robot with confined nodes stays confined", "[H3]") {
    for_each_vendor_and_confinement([](Site& site, Vendor vendor, const Words& confined) {
        Host& robot = site.robot;
        const std::string file = robot.world().directory() / "map.mcap";
        const auto reaches_laptop = [&] {
            Node viewer(site.remote, vendor, "viewer");
            robot.await_output({"explain", "/map"}, viewer.subscribe("/map"));
            watch();
            return viewer.has("/map", "site");
        };
        const auto import_map = [&](const Words& variables) {
            run_there(robot, {}, {"purge", "/map", "--yes"});
            robot.reboot();
            run_there(robot, variables, {"import", file});
        };
        robot.start_daemon(keep_map);
        latch_and_end(robot, Node(robot, vendor, "map_server"), "/map", "site", Fate::ended);
        run_there(robot, {}, {"export", file});
        import_map({});
        expect(reaches_laptop(), "an import on an open robot reaches the laptop");
        import_map({"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"});
        expect(!reaches_laptop(), "an import from a confined shell stays on the robot");

        run_there(robot, {}, {"purge", "/map", "--yes"});
        robot.reboot();
        Node planner(robot, vendor, "planner", confined);
        robot.await_output({"explain", "/map"}, planner.subscribe("/map"));
        run_there(robot, {}, {"import", file});
        planner.await_value("/map", "site");
        planner.end(Fate::ended);
        robot.reboot();
        expect(!reaches_laptop(), "an import beside confined nodes stays on the robot");
    });
}

TEST_CASE("nothing passes between hosts whose nodes have a multicast TTL of 0", "[H3]") {
    run_once([](Site& site) {
        const std::string uri =
            "CYCLONEDDS_URI=<General><MulticastTimeToLive>0</MulticastTimeToLive></General>";
        Host& robot = site.robot;
        robot.world().configure(keep_map, "");
        run_there(robot,
                  {uri, "RMW_IMPLEMENTATION=rmw_cyclonedds_cpp"},
                  {"setup", "--yes", "--config", robot.world().directory() / "durabilityd.yaml"});
        Node viewer(site.remote, Vendor::cyclone, "viewer", {"profile", uri});
        viewer.subscribe("/map");
        robot.world().start_daemon();
        latch_and_end(robot,
                      Node(robot, Vendor::cyclone, "map_server", {"profile", uri}),
                      "/map",
                      "own",
                      Fate::ended);
        Node planner(robot, Vendor::cyclone, "planner", {"profile", uri});
        planner.subscribe("/map");
        planner.await_value("/map", "own");
        watch();
        viewer.expect_received("/map", {});
        robot.await_output({"status", "--check", "--strict"}, "Healthy");
    });
}

// All that `pattern` captures in the section "Two daemons" of the guide.
Words from_guide(const std::string& pattern) {
    const std::string guide = test::content_of(test::source_path("man/durabilityd-plain-dds.7.md"));
    const std::size_t begin = guide.find("## Two daemons");
    const std::string section = guide.substr(begin, guide.find("\n## ", begin) - begin);
    const std::regex expression(pattern);
    return {std::sregex_token_iterator(section.begin(), section.end(), expression, 1),
            std::sregex_token_iterator()};
}

Words yaml_example(const std::string& name) {
    return from_guide("example: " + name + " -->\n```yaml\n([^`]*)```");
}

TEST_CASE("the guide's rolling reboot keeps TRANSIENT data", "[daemons]") {
    if (const std::string reason = no_hosts(); !reason.empty()) return test::skip_test(reason);
    const Words configuration = yaml_example("dds-members");
    const Words steps = from_guide("\n[12]\\. [^`]*`sudo durabilityctl ([^`]*)`");
    REQUIRE(configuration.size() == 1);
    REQUIRE(steps.size() == 2);
    Host alpha("alpha", 1);
    Host beta("beta", 2);
    alpha.connect_to(beta);
    const Words log{"--topic", "Log", "--durability", "transient"};
    const auto with = [&](Words more) {
        more.insert(more.end(), log.begin(), log.end());
        return more;
    };
    for (Host* host : {&alpha, &beta})
        host->start_daemon("", configuration.front());
    int count = 0;
    for (Host* host : {&alpha, &beta, &alpha}) {
        const auto writer = host->publisher(Vendor::cyclone,
                                            with({"--durability-service",
                                                  "keep_all",
                                                  "--cleanup-delay",
                                                  "infinite",
                                                  "--count",
                                                  "5",
                                                  "--start-seq",
                                                  std::to_string(count + 1)}));
        REQUIRE(not_acknowledged(*writer) == "");
        meet(*writer, Fate::ended);
        count += 5;
        for (const std::string& step : steps) {
            host->shell(fmt::format("timeout 60 {} {} --socket {}",
                                    program_under_test("durabilityctl"),
                                    step,
                                    (host->world().directory() / "run/control.sock").string()));
        }
        REQUIRE(host->world().daemon().wait(patience));
        std::filesystem::remove_all(host->world().directory() / "run");
        std::filesystem::create_directory(host->world().directory() / "run");
        host->world().start_daemon();
    }
    for (const Host* host : {&alpha, &beta})
        CHECK(flaws(*host->subscriber(Vendor::cyclone, with({"--expect", "15"})), 15) == "");
}

}  // namespace
}  // namespace durability::interop::no_harm::strangers_test
