// A mapping day with stock peers and the packaged rules: map, save, crash, fetch the map, drive.
#include "console.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::interop::no_harm::mapping_day_test {
namespace {

// Longer than any wait: no lease can be what reveals an end.
constexpr const char* long_lease = "lease=300000";

void publish_map(const Console& console, Node& slam, const std::string& side) {
    slam.publish("/map", side);
    console.await_text("durabilityctl export --map now --force", "(" + side + " x ");
}

void expect_order(const std::string& text, const std::string& first, const std::string& second) {
    expect_text(text, second);
    expect(text.find(first) < text.find(second), first + " comes before " + second + ": " + text);
}

// A bag player's terminal is closed.
void replay_bag(const Host& robot, Vendor vendor) {
    Node player(robot, vendor, "rosbag2_player");
    player.latch("/map", "8", "grid");
    player.latch("/tf_static", "recorded=1");
    robot.await_output({"explain", "/tf_static"}, "/rosbag2_player");
    watch(1s);
    player.signal(SIGHUP);
}

// SLAM runs in a launch of its own, saves its map through a child, and crashes.
void map_save_and_crash(const Console& console, Vendor vendor) {
    const Host& robot = console.host();
    Node launcher(robot, vendor, "launch_ros_4711", {long_lease});
    Node slam(robot, vendor, "slam_toolbox", {long_lease}, &launcher);
    slam.subscribe("/tf_static");
    slam.subscribe("/stop_released", "flag");
    slam.subscribe("/map", "grid volatile");
    slam.advertise("/map", "grid");
    slam.latch("/stop_released", "1", "flag");
    publish_map(console, slam, "80");
    expect_text(console.await_text("durabilityctl", "/stop_released"), "Needs attention", false);

    Node saver(robot, vendor, "map_saver", {}, &launcher);
    saver.subscribe("/map", "grid");
    saver.await_value("/map", "80");
    console.await_text("durabilityctl explain /map", "Members: /slam_toolbox");
    saver.expect_received("/map", {"80"});
    saver.end(Fate::ended);
    // Until its lease ends, the killed bag player may have a newer map.
    watch(node_lease + 2s);
    publish_map(console, slam, "120");
    slam.expect_received("/tf_static", {});
    slam.end(Fate::killed);
    launcher.end(Fate::ended);
}

void fetch_from_laptop(const Host& laptop, Vendor vendor) {
    Node saver(laptop, vendor, "map_saver");
    saver.subscribe("/map", "grid");
    // Waiting for the host's periodic announcements instead of asking for them takes 4 s.
    expect(test::wait_until([&] { return saver.has("/map", "120"); }, 3500ms), "the map in time");
    saver.end(Fate::ended);
}

// Nav2 configures its map server and AMCL, and then activates both.
void drive(const Host& robot, Vendor vendor) {
    Node server(robot, vendor, "map_server");
    Node amcl(robot, vendor, "amcl", {}, &server);
    server.advertise("/map", "grid");
    server.await_acknowledged("/map");
    amcl.subscribe("/stop_released", "flag");
    amcl.subscribe("/map", "grid");
    watch(2s);
    server.publish("/map", "121");
    amcl.await_value("/map", "121");
    watch();
    amcl.expect_received("/map", {"121"});
    amcl.expect_received("/stop_released", {});
}

TEST_CASE("a whole mapping day: map, save, crash, fetch the map, drive", "[mapping]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.use_only_packaged_rules();
        const Console console(site.robot);
        replay_bag(site.robot, vendor);
        map_save_and_crash(console, vendor);
        const std::string overview = console.await_text("durabilityctl", "is served in its place");
        expect_order(overview, "export --map", "durabilityctl keep");
        expect_text(console.follow("/slam_toolbox crashed"), "(120 x 120 cells)");
        fetch_from_laptop(site.remote, vendor);
        drive(site.robot, vendor);
    });
}

TEST_CASE("after Ctrl-C the overview offers the export, and on a kept map a rollback",
          "[mapping]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        const auto run_slam = [&](const std::string& side) {
            Node slam(site.robot, Vendor::cyclone, "slam_toolbox");
            slam.advertise("/map", "grid");
            publish_map(console, slam, side);
            slam.end(Fate::ended);
        };
        run_slam("400");
        expect_text(console.follow("/slam_toolbox exited"), "(400 x 400 cells)");
        console.type("durabilityctl keep /map");
        run_slam("40");
        const std::string overview = console.await_text("durabilityctl", "/slam_toolbox exited");
        expect_order(overview, "export --map", "durabilityctl rollback");
        expect_order(overview, "durabilityctl rollback", "durabilityctl purge");
        for (const std::string& view :
             {console.type("durabilityctl history /map"), console.page("/api/messages?0/rt/map")}) {
            expect_order(view, "2.0 x 2.0 m", "20.0 x 20.0 m, stood for ");
        }
        console.follow("To go back");
        expect_text(console.type("durabilityctl export --map back"), "(400 x 400 cells)");
    });
}

TEST_CASE("explain says why a flag is left out, and keep still keeps it", "[mapping]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        Node guard(site.robot, Vendor::fastdds, "guard");
        guard.latch("/enabled", "1", "flag");
        console.await_text("durabilityctl explain /enabled", "is a command or a flag");
        console.type("durabilityctl keep /enabled");
        console.await_text("durabilityctl topics --json", R"("retained_samples":1,)");
        guard.end(Fate::ended);
        expect_late_subscribers(site.robot, {{"/enabled", {"1"}}}, "flag");
        console.type("durabilityctl forget /enabled");
        expect_late_subscribers(site.robot, {{"/enabled", {}}}, "flag");
    });
}

TEST_CASE("a name without its slash excludes a ROS 2 topic, and keeps none", "[mapping]") {
    run_once([](Site& site) {
        const Console console(site.robot,
                              "  - {topic: motor_enable, serve: never}\n"
                              "  - {topic: floor, serve: transient_local, storage: disk}\n");
        Node guard(site.robot, Vendor::cyclone, "guard", {long_lease});
        guard.latch("/motor_enable", "on");
        latch_named(site.robot, guard, "/floor", "first");
        for (const char* command : {"", "explain /floor", "reload", "events"}) {
            console.await_text(std::string("durabilityctl ") + command,
                               "misses the ROS 2 topic /floor");
        }
        expect_text(console.type("durabilityctl"), "a reboot", false);
        guard.end(Fate::killed);
        expect_late_subscribers(site.robot, {{"/motor_enable", {}}, {"/floor", {"first"}}});
    });
}

TEST_CASE("a bridge's cleanup delay does not delete a kept map", "[mapping]") {
    run_once([](Site& site) {
        const Console console(site.robot);
        console.type("durabilityctl keep /map");
        Words options{"--topic", "rt/map", "--durability", "transient_local", "--count", "1"};
        options.insert(options.end(),
                       {"--durability-service", "keep_last:1", "--cleanup-delay", "1"});
        const auto bridge = site.robot.publisher(Vendor::cyclone, options);
        console.await_text("durabilityctl topics --json", R"("retained_samples":1,)");
        meet(*bridge, Fate::ended);
        watch(3s);
        // A start removes what is due for cleanup.
        console.restart_after("true");
        console.type("durabilityctl wait --timeout 20s /map");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::mapping_day_test
