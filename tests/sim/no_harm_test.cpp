// Cases of durabilityd-guarantees(7) that the generated robot days do not reach: requested topics,
// long outages, reloads, and values that change while a history is on its way.
#include "sim/days/ros_process.hpp"

#include <catch2/catch.hpp>

namespace no_harm_test {

using namespace durability;
using namespace durability::test;

struct Robot {
    World world;
    VendorId vendor{GENERATE(vendor::eprosima, vendor::eclipse)};

    explicit Robot(ServeAfter after) {
        world.use_hosts(2);
        world.config = covering_config();
        serve_after(after);
        world.start_daemon();
        world.run(5s);
    }
    void serve_after(ServeAfter after) {
        for (TopicRule& rule : world.config.topics) {
            rule.after = after;
            if (after == ServeAfter::any_end) rule.readers = ReaderHosts::all;
        }
    }
    RosProcess latch(const std::string& node, const std::string& topic, const RosMessage& message) {
        RosProcess process(world, {node, vendor});
        ModelWriter& writer = process.advertise(topic);
        world.run(50ms);
        process.publish(writer, message);
        world.run(100ms);
        return process;
    }
    const AppReader& subscribe(const std::string& topic, Placement placement = {}) {
        RosProcess process(world, {"listener", vendor, placement});
        const AppReader& reader = process.subscribe(topic, {.depth = 10});
        world.run(6s);
        return reader;
    }
};

TEST_CASE("a resend never follows a newer value") {
    Robot robot(ServeAfter::any_end);
    const AppReader& motor = robot.subscribe("/mode");
    RosProcess first = robot.latch("panel", "/mode", {1});
    RosProcess second = robot.latch("guard", "/mode", {2});
    first.crash();
    robot.world.run(5s);
    if (GENERATE(false, true)) second.exit();
    robot.world.run(40s);
    CHECK(heard_by(motor) == "1 2");
}

TEST_CASE("a publisher that starts just after the subscriber has the last word") {
    Robot robot(GENERATE(ServeAfter::any_end, ServeAfter::crash));
    const Placement confined{0, Confinement::discovery_range};
    robot.latch("panel", "/estop", {1}).crash();
    robot.world.run(1s);
    const AppReader& motor =
        RosProcess(robot.world, {"motor", robot.vendor, confined}).subscribe("/estop");
    robot.world.run(5ms);
    RosProcess guard(robot.world, {"guard", robot.vendor, confined});
    guard.publish(guard.advertise("/estop"), {2});
    robot.world.run(10s);
    CHECK(heard_by(motor).ends_with("2"));
}

TEST_CASE("a new node's delayed announcement keeps the old value back, or is reported") {
    const ServeAfter serve_after = GENERATE(ServeAfter::any_end, ServeAfter::crash);
    Robot robot(serve_after);
    const Duration delay = GENERATE(Duration{150ms}, Duration{500ms}, Duration{1500ms});
    RosProcess motor(robot.world, {"motor", robot.vendor});
    RosProcess panel = robot.latch("panel", "/estop", {1});
    robot.world.run(1s);
    if (serve_after == ServeAfter::crash) panel.crash();
    if (serve_after == ServeAfter::any_end) panel.exit();
    robot.world.run(1s);
    const MonoTime until = robot.world.now().mono + delay;
    RosProcess guard(robot.world, {"guard", robot.vendor});
    ModelWriter& writer = guard.advertise("/estop");
    robot.world.loses = [&](const Buffer& datagram) {
        const auto& sender = writer.guid().prefix.octets;
        return robot.world.now().mono < until &&
               std::equal(sender.begin(), sender.end(), &datagram[8]) &&
               std::string(datagram.begin(), datagram.end()).find("rt/estop") != std::string::npos;
    };
    guard.publish(writer, {2});
    const AppReader& reader = motor.subscribe("/estop", {.depth = 10});
    robot.world.run(10s);
    // After the timeout only a kept topic is served. Crash cover does not risk a stale command.
    const bool is_served = delay > 800ms && serve_after == ServeAfter::any_end;
    // The newest value is repeated if the old one may have followed it.
    CHECK(heard_by(reader) == (is_served ? "1 2 2" : "2"));
    CHECK(robot.world.daemon().events_of(EventKind::OrderUnverified) == (delay > 800ms ? 1 : 0));
}

TEST_CASE("a subscriber that was unreachable gets what an ended publisher wrote meanwhile") {
    Robot robot(GENERATE(ServeAfter::any_end, ServeAfter::crash));
    const AppReader& viewer = robot.subscribe("/map", {1});
    RosProcess server(robot.world, {"server", robot.vendor});
    ModelWriter& map = server.advertise("/map");
    server.publish(map, {1});
    robot.world.run(10s);
    robot.world.network.host_link.is_up = false;
    robot.world.run(1s);
    server.publish(map, {2});
    robot.world.run(1s);
    server.crash();
    robot.world.run(GENERATE(2s, 60s));
    robot.world.network.host_link.is_up = true;
    robot.world.run(60s);
    CHECK(heard_by(viewer) == "1 2");
}

TEST_CASE("crash cover does not serve a host that was away for the publisher's whole life") {
    Robot robot(ServeAfter::crash);
    const AppReader& present = robot.subscribe("/map", {1});
    robot.world.network.host_link.is_up = false;
    robot.world.run(1s);
    robot.latch("server", "/map", {1}).crash();
    robot.world.run(60s);
    robot.world.network.host_link.is_up = true;
    robot.world.run(20s);
    CHECK(heard_by(present).empty());
    CHECK(heard_by(robot.subscribe("/map", {1})).empty());
    CHECK(heard_by(robot.subscribe("/map")) == "1");
}

TEST_CASE("a new rule serves a withheld message to the subscriber that lacks it, and to no other") {
    Robot robot(ServeAfter::crash);
    RosProcess server = robot.latch("server", "/map", {1});
    const AppReader& served = robot.subscribe("/map");
    server.exit();
    const AppReader& waiting = robot.subscribe("/map");
    CHECK(heard_by(waiting).empty());
    CHECK(robot.world.daemon().status().topics.at(0).withheld);
    robot.serve_after(ServeAfter::any_end);
    robot.world.reload();
    robot.world.run(1s);
    CHECK(heard_by(waiting) == "1");
    CHECK(heard_by(served) == "1");
}

TEST_CASE("a value that is outdated while its datagrams are lost is not repaired") {
    Robot robot(GENERATE(ServeAfter::any_end, ServeAfter::crash));
    robot.latch("panel", "/estop", {1}).crash();
    robot.latch("mount", "/r1/tf_static", {1, {"camera", "imu"}}).crash();
    robot.world.loses = [&](const Buffer& datagram) {
        const auto& replay = robot.world.replay_prefix().octets;
        return has_user_data(datagram) && std::equal(replay.begin(), replay.end(), &datagram[8]);
    };
    const AppReader& estop = robot.subscribe("/estop");
    const AppReader& frames = robot.subscribe("/r1/tf_static");
    robot.latch("guard", "/estop", {2});
    robot.latch("calibration", "/r1/tf_static", {2, {"camera"}});
    robot.world.loses = {};
    robot.world.run(30s);
    // The daemon cannot know that its datagrams were lost, so the newer values follow them.
    CHECK(heard_by(estop) == "2 2");
    CHECK(heard_by(frames) == "2(camera) 1(imu) 2(camera)");
}

TEST_CASE("a subscriber gets what its daemon missed during a partition, unless it is confined") {
    Robot robot(ServeAfter::any_end);
    robot.world.config.replay.priority = GENERATE(0U, 2U);
    robot.world.start_daemon(1);
    robot.world.run(10s);
    robot.latch("base", "/tf_static", {1, {"wheel"}}).exit();
    const AppReader& open = robot.subscribe("/tf_static", {1});
    const AppReader& confined = robot.subscribe("/tf_static", {1, Confinement::localhost_only});
    const AppReader& beside = robot.subscribe("/tf_static");
    robot.world.network.host_link.is_up = false;
    robot.world.run(60s);
    RosProcess head = robot.latch("head", "/tf_static", {2, {"camera"}});
    robot.world.run(5s);
    head.exit();
    robot.world.run(1s);
    robot.world.network.host_link.is_up = true;
    robot.world.run(30s);
    CHECK(heard_by(open) == "1(wheel) 2(camera)");
    CHECK(heard_by(beside) == "1(wheel) 2(camera)");
    CHECK(heard_by(confined).empty());
}

}  // namespace no_harm_test
