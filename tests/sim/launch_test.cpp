// When crash cover ends: with the launch, with the node's return, and after an end that the daemon
// could not observe.
#include "sim/covered_robot.hpp"
#include "sim/enclaves.hpp"

namespace launch_test {

using namespace durability;
using namespace durability::test;

enum class Evidence : std::uint8_t {
    process_group,
    start_time,
    container
};

struct Robot : CoveredRobot {
    Evidence evidence{GENERATE(Evidence::process_group, Evidence::start_time, Evidence::container)};

    Robot() {
        world.reveals_process_groups = evidence == Evidence::process_group;
        place.is_in_container = evidence == Evidence::container;
        UNSCOPED_INFO("vendor " << vendor.value << ", evidence " << static_cast<int>(evidence));
    }
    // Long enough for the next process to count as started separately.
    void separate() { world.run(evidence == Evidence::process_group ? 10ms : 5000ms); }
    RosProcess start_slam(std::uint32_t value, std::uint32_t launch) {
        RosProcess slam = latch("slam", "/map", {value}, launch);
        slam.publish(slam.advertise("/enable"), {value});
        world.run(1s);
        return slam;
    }
    void restart_daemon() {
        world.daemon().service().check_invariants();
        world.end_daemon(Ending::killed);
        start_daemon();
    }
};

TEST_CASE_METHOD(CoveredRobot, "repeated launches leave a bounded number of writers", "[launch]") {
    const bool crashes = GENERATE(false, true);
    CAPTURE(crashes);
    start_daemon();
    for (std::uint32_t launch = 1; launch <= 12; ++launch) {
        RosProcess node = latch("guard", "/enable", {launch}, launch);
        crashes ? node.crash() : node.exit();
        world.run(1s);
    }
    world.run(90s);
    CHECK(world.daemon().status().writers.size() <= 5);
    CHECK(echo("/enable") == (crashes ? "12" : ""));
}

TEST_CASE_METHOD(CoveredRobot, "a second crash during a replay only delays the map", "[launch]") {
    start_daemon();
    RosProcess server = latch("server", "/map", {1}, 1);
    RosProcess planner = latch("planner", "/plan", {2}, 1);
    RosProcess viewer = start("viewer", 1);
    world.run(5s);
    server.crash();
    world.run(1s);
    const Locator port = planner.application().locator();
    bool has_crashed = false;
    world.daemon().on_completion = [&](const store::Completion& completion) {
        if (!std::holds_alternative<store::SamplesRead>(completion) ||
            std::exchange(has_crashed, true))
            return;
        planner.crash();
        world.daemon().unreachable(service::Side::ingest, port, world.now());
    };
    const AppReader& reader = viewer.subscribe("/map", {.depth = 10});
    world.run(2s);
    CHECK(has_crashed);
    CHECK(heard_by(reader) == "1");
}

TEST_CASE_METHOD(Robot, "the next launch gets nothing of one that was hung up", "[launch]") {
    const int daemon_event = GENERATE(0, 1, 2, 3);
    const Duration pause = GENERATE(Duration{100ms}, Duration{12s});
    CAPTURE(daemon_event, pause.count());
    if (daemon_event != 3) start_daemon();
    RosProcess viewer = start("rviz");
    separate();
    std::vector old{latch("server", "/map", {1}, 1),
                    latch("guard", "/enable", {1}, 1),
                    latch("mount", "/tf_static", {1, {"removed"}}, 1),
                    start("planner", 1)};
    world.run(10s);
    if (daemon_event == 1) world.end_daemon(Ending::killed);
    if (daemon_event == 1 || daemon_event == 3) start_daemon();
    for (RosProcess& node : old)
        node.crash();
    if (daemon_event == 2) {
        world.run(25s);
        world.end_daemon(Ending::killed);
        start_daemon();
    }
    world.run(pause);
    RosProcess planner = start("planner", 2);
    const AppReader& map = planner.subscribe("/map");
    const AppReader& enable = planner.subscribe("/enable");
    const AppReader& frames = planner.subscribe("/tf_static", {.depth = 100});
    world.run(1s);
    latch("server", "/map", {2}, 2);
    latch("other_guard", "/enable", {2}, 2);
    world.run(40s);
    CHECK(heard_by(map) == "2");
    CHECK(heard_by(enable) == "2");
    CHECK(heard_by(frames).empty());
    CHECK(echo("/tf_static", {1}).empty());
    CHECK(why_withheld("/tf_static") == "its launch has ended");
    CHECK(publishers_for(viewer, "/tf_static") == 0);
    world.daemon().service().check_invariants();
}

TEST_CASE_METHOD(Robot, "cover lasts until the last process of the launch has gone", "[launch]") {
    start_daemon();
    RosProcess planner = start("planner", 1);
    RosProcess server = latch("server", "/map", {1}, 1);
    start("_ros2cli_daemon_0");
    separate();
    start("rviz");
    server.crash();
    CHECK(echo("/map") == "1");
    if (GENERATE(false, true)) {
        world.end_daemon(GENERATE(Ending::killed, Ending::stopped));
        start_daemon();
        CHECK(echo("/map") == "1");
    }
    if (GENERATE(false, true)) {
        planner.exit();
    } else {
        planner.crash();
    }
    CHECK(echo("/map").empty());
}

TEST_CASE_METHOD(Robot, "a launch that ends while the daemon is down has ended", "[launch]") {
    start_daemon();
    RosProcess planner = start("planner", 1);
    latch("server", "/map", {1}, 1).crash();
    CHECK(echo("/map") == "1");
    world.end_daemon(Ending::killed);
    planner.exit();
    world.start_daemon();
    CHECK(echo("/map").empty());
    world.run(40s);
    CHECK(why_withheld("/map") == "its launch has ended");
}

TEST_CASE_METHOD(Robot, "a program that was started alone stays covered", "[launch]") {
    start_daemon();
    latch("server", "/map", {1}).crash();
    // Started within seconds, but not side by side.
    RosProcess listener = start("listener");
    world.run(25s);
    listener.exit();
    CHECK(echo("/map") == "1");
    world.end_daemon(Ending::killed);
    start_daemon();
    CHECK(echo("/map") == "1");
}

TEST_CASE_METHOD(Robot, "a launcher that follows its only child leaves the map", "[launch]") {
    start_daemon();
    RosProcess launcher = start("launch_ros_41", 1);
    if (GENERATE(false, true)) {
        start_slam(1, 1).crash();
        CHECK(echo("/enable") == "1");
        restart_daemon();
    }
    start_slam(2, 1).crash();
    world.run(100ms);
    launcher.exit();
    if (place.is_in_container) world.run(25s);
    for (int run = 0; run < 2; ++run) {
        CHECK(echo("/map") == "2");
        CHECK(echo("/enable").empty());
        restart_daemon();
    }
}

TEST_CASE_METHOD(Robot, "any other end of a launcher leaves nothing", "[launch]") {
    start_daemon();
    RosProcess launcher = start("launch_ros_41", 1);
    RosProcess slam = start_slam(1, 1);
    SECTION("it dies with its child") {
        slam.crash();
        launcher.crash();
    }
    SECTION("the child crashes while it shuts down") {
        launcher.exit();
        world.run(20ms);
        slam.crash();
    }
    SECTION("it had two children") {
        start("planner", 1).crash();
        slam.crash();
        world.run(100ms);
        launcher.exit();
    }
    SECTION("it has respawned the child") {
        slam.crash();
        start("slam", 1).exit();
        launcher.exit();
    }
    SECTION("the daemon is down") {
        slam.crash();
        CHECK(echo("/map") == "1");
        world.end_daemon(Ending::killed);
        launcher.crash();
        world.start_daemon();
    }
    CHECK(echo("/map").empty());
    world.run(40s);
    CHECK(why_withheld("/map") == "its launch has ended");
    world.daemon().service().check_invariants();
}

TEST_CASE_METHOD(Robot, "a lone program is covered until its companions have gone", "[launch]") {
    start_daemon();
    start("rviz").subscribe("/map");
    separate();
    RosProcess slam = start_slam(1, 0);
    separate();
    RosProcess driver = latch("driver", "/mode", {1});
    separate();
    if (GENERATE(false, true)) restart_daemon();
    slam.crash();
    latch("latecomer", "/task", {1});
    world.run(25s);
    if (GENERATE(false, true)) restart_daemon();
    CHECK(echo("/enable") == "1");
    driver.crash();
    CHECK(echo("/enable").empty());
    world.run(25s);
    CHECK(why_withheld("/map") == "its launch has ended");
    CHECK(echo("/mode") == "1");
}

// A container's end closes no port, so the crash shows only at the end of the lease.
TEST_CASE_METHOD(Robot, "a process from after an unnoticed crash is no companion", "[launch]") {
    start_daemon();
    RosProcess slam = start_slam(1, 0);
    separate();
    latch("teleop", "/mode", {1}).exit();
    world.run(20s);
    slam.crash();
    separate();
    RosProcess latecomer = latch("latecomer", "/task", {1});
    world.run(GENERATE(Duration{10ms}, Duration{1s}));
    GENERATE(false, true) ? latecomer.crash() : latecomer.exit();
    world.run(25s);
    CHECK(echo("/map") == "1");
}

TEST_CASE_METHOD(Robot, "a respawned node belongs to its launch", "[launch]") {
    start_daemon();
    RosProcess planner = start("planner", 1);
    std::vector runs{latch("server", "/map", {0}, 1)};
    // More often than the daemon remembers members that have gone.
    for (std::uint32_t run = 1; run <= 70; ++run) {
        if (run == 1 || run == 70) world.run(30s);
        runs.back().crash();
        runs.push_back(latch("server", "/map", {run}, 1));
    }
    world.run(1s);
    runs.back().crash();
    CHECK(echo("/map") == "70");
    planner.crash();
    CHECK(echo("/map").empty());
    world.daemon().service().check_invariants();
}

TEST_CASE_METHOD(Robot, "a namesake that was started separately is no respawn", "[launch]") {
    start_daemon();
    std::vector launch{start("viewer", 1), start("planner", 1), latch("server", "/map", {1}, 1)};
    world.run(10s);
    start("viewer");
    world.run(2s);
    for (RosProcess& node : launch)
        node.crash();
    world.run(30s);
    CHECK(echo("/map").empty());
}

TEST_CASE_METHOD(Robot, "cover ends when the node is back with its publisher", "[launch]") {
    start_daemon();
    latch("server", "/map", {1}).crash();
    const bool is_noticed = GENERATE(false, true);
    world.run(is_noticed ? 25s : 5s);
    RosProcess back = start("server");
    if (is_noticed) CHECK(echo("/map") == "1");
    back.advertise("/map");
    world.run(100ms);
    if (GENERATE(false, true)) back.exit();
    world.run(25s);
    CHECK(echo("/map").empty());
    CHECK(why_withheld("/map") == "its node has started again");
}

TEST_CASE_METHOD(Robot, "a namesake that ran beside a node is not its return", "[launch]") {
    start_daemon();
    RosProcess server = latch("server", "/mode", {1});
    separate();
    start("server").advertise("/mode");
    world.run(100ms);
    server.crash();
    world.run(25s);
    CHECK(echo("/mode") == "1");
}

TEST_CASE_METHOD(Robot, "until: launch_end serves after any end within the launch", "[launch]") {
    TopicRule& rule = world.config.topics.back();
    rule.until = ServeUntil::launch_end;
    rule.after = GENERATE(ServeAfter::crash, ServeAfter::any_end);
    start_daemon();
    latch("alone", "/task", {1}).exit();
    separate();
    RosProcess planner = start("planner", 1);
    latch("script", "/mode", {1}, 1).exit();
    CHECK(echo("/mode") == "1");
    CHECK(echo("/task").empty());
    world.end_daemon(Ending::killed);
    start_daemon();
    CHECK(echo("/mode") == "1");
    planner.crash();
    CHECK(echo("/mode").empty());
}

TEST_CASE_METHOD(CoveredRobot, "a reboot ends a launch whose cover is on disk", "[launch]") {
    world.config.topics.back().storage = StorageChoice::disk;
    start_daemon();
    start("planner", 1);
    latch("guard", "/enable", {1}, 1).crash();
    CHECK(echo("/enable") == "1");
    world.end_daemon(Ending::stopped);
    world.restart_machine();
    start_daemon();
    CHECK(echo("/enable").empty());
}

TEST_CASE_METHOD(CoveredRobot, "an end during a stall of the daemon is no crash", "[launch]") {
    start_daemon();
    latch("companion", "/mode", {1});
    RosProcess guard = latch("guard", "/enable", {1});
    RosProcess server = latch("server", "/map", {1});
    world.turn_interval = GENERATE(6s, 30s);
    world.cut(guard.application());
    world.run(1ms);
    world.turn_interval = {};
    guard.exit();
    world.run(31s);
    world.restore(guard.application());
    CHECK(echo("/enable").empty());
    CHECK(why_withheld("/enable") == "the daemon did not see its publisher end");
    // A node that was heard after the stall is covered again.
    server.crash();
    CHECK(echo("/map") == "1");
}

TEST_CASE_METHOD(CoveredRobot, "nodes that an access rule drops have not crashed", "[launch]") {
    place.is_in_container = true;
    start_daemon();
    std::vector nodes{latch("guard", "/enable", {1}, 1), latch("server", "/map", {1}, 1)};
    world.config.access.emplace_back().deny = {"172.17.0.0/16"};
    world.reload();
    world.run(1s);
    CHECK(why_withheld("/enable") == "the daemon did not see its publisher end");
    CHECK(why_withheld("/map") == "the daemon did not see its publisher end");
}

TEST_CASE("the end of a security grant is no crash", "[launch]") {
    Enclaves enclaves;
    World world;
    world.config.topics.front().after = ServeAfter::crash;
    const EnclaveSpec expiring{.grant = {.not_after = "2026-09-21T14:14:00"}};
    const bool is_daemons = GENERATE(false, true);
    world.daemon_credentials =
        is_daemons ? enroll(enclaves.keystore, "/durabilityd", expiring) : enclaves.daemon;
    world.application_credentials =
        is_daemons ? enclaves.below : enroll(enclaves.keystore, "/visitor", expiring);
    world.start_daemon();
    world.write_history(world.start_local_application(vendor::eprosima), 1);
    world.run(90s);
    CHECK(world.daemon().status().writers.at(0).owner.end == "unseen");
    CHECK(world.daemon().status().topics.at(0).withheld);
}

TEST_CASE_METHOD(CoveredRobot, "other hosts get only descriptive state", "[launch]") {
    start_daemon();
    const RosProcess laptop(world, {"rviz", vendor, {1}});
    RosProcess node = latch("node", "/map", {1});
    node.publish(node.advertise("/enable"), {2});
    node.publish(node.advertise("/r1/tf_static"), {3, {"lidar"}});
    node.publish(node.advertise("/robot_description"), {4});
    world.run(1s);
    node.crash();
    world.run(25s);
    CHECK(echo("/enable") == "2");
    CHECK(echo("/enable", {1}).empty());
    CHECK(publishers_for(laptop, "/enable") == 0);
    CHECK(echo("/map", {1}) == "1");
    CHECK(echo("/r1/tf_static", {1}) == "3(lidar)");
    CHECK(echo("/robot_description", {1}) == "4");

    TopicRule& rule = world.config.topics.back();
    rule.after = GENERATE(ServeAfter::crash, ServeAfter::any_end);
    rule.readers = ReaderHosts::all;
    world.reload();
    CHECK(echo("/enable", {1}) == "2");
    rule.readers = ReaderHosts::local;
    world.reload();
    CHECK(echo("/enable", {1}).empty());
    CHECK(publishers_for(laptop, "/enable") == 0);
    CHECK(echo("/enable") == "2");
}

TEST_CASE_METHOD(CoveredRobot, "a container's cover stays on its bridge", "[launch]") {
    place.is_in_container = true;
    start_daemon();
    start("planner", 1);
    latch("server", "/map", {1}, 1).crash();
    CHECK(echo("/map") == "1");
    CHECK(echo("/map", {0, Confinement::localhost_only}).empty());
    CHECK(echo("/map", {0}).empty());
    CHECK(echo("/map", {1}).empty());
}

}  // namespace launch_test
