// Crash cover by the exit status of a node's process, whenever the kernel gives it.
#include "sim/covered_robot.hpp"

namespace process_end_test {

using namespace durability;
using namespace durability::test;
using Kind = ProcessEnd::Kind;

TEST_CASE_METHOD(CoveredRobot, "the exit status tells a failure from a stop", "[launch]") {
    const auto [says_goodbye, status, is_covered, text] =
        GENERATE(table<bool, ProcessEnd, bool, std::string>({
            {true, {Kind::exited, 0}, false, "exited cleanly"},
            {true, {Kind::exited, 1}, true, "failed with status 1 at "},
            {true, {Kind::exited, 130}, false, "was stopped (status 130)"},
            {true, {Kind::signaled, SIGSEGV}, false, "was stopped by SIGSEGV"},
            {false, {Kind::exited, 0}, false, "exited cleanly"},
            {false, {Kind::exited, 255}, true, "failed with status 255 at "},
            {false, {Kind::signaled, SIGPIPE}, false, "was stopped by SIGPIPE"},
            {false, {Kind::signaled, SIGABRT}, true, "crashed "},
        }));
    const Duration delay = GENERATE(Duration{}, Duration{300ms});
    CAPTURE(says_goodbye, text, delay.count());
    start_daemon();
    RosProcess mapper = latch("mapper", "/map", {1});
    mapper.publish(mapper.advertise("/mode"), {2});
    world.run(1s);
    world.end_application(
        mapper.application(), says_goodbye ? Ending::farewell : Ending::killed, ProcessEnd{});
    const AppReader& early = start("planner").subscribe("/map");
    world.run(delay);
    world.end_process(mapper.application(), status);
    world.run(1s);
    CHECK(heard_by(early) == (is_covered ? "1" : ""));
    for (int run = 0; run < 2; ++run) {
        CHECK(echo("/map") == (is_covered ? "1" : ""));
        CHECK(echo("/mode") == (is_covered ? "2" : ""));
        const TopicExplanation map = world.daemon().explain("rt/map");
        CHECK_THAT(describe_end(map.groups.at(0).ended_writers.at(0).owner),
                   Catch::StartsWith(text));
        world.end_daemon(Ending::killed);
        start_daemon();
    }
}

TEST_CASE_METHOD(CoveredRobot,
                 "a failure does not revive a publisher from long before",
                 "[launch]") {
    world.kernel = GENERATE(World::Kernel::tells_status, World::Kernel::tells_nothing);
    start_daemon();
    start("planner", 1);
    RosProcess server = latch("server", "/map", {1}, 1);
    server.application().retract_endpoints(world.now());
    CHECK(echo("/map").empty());
    server.exit(1);
    CHECK(echo("/map").empty());
}

TEST_CASE_METHOD(CoveredRobot, "a failed program's cover ends with its companions", "[launch]") {
    start_daemon();
    RosProcess driver = latch("driver", "/tf_static", {1, {"lidar"}});
    RosProcess mapper = start("mapper");
    ModelWriter& map = mapper.advertise("/map");
    world.run(1s);
    mapper.publish(map, {2});
    world.run(GENERATE(0ms, 100ms));
    mapper.exit(1);
    CHECK(echo("/map") == "2");
    driver.exit();
    CHECK(echo("/map").empty());
}

TEST_CASE_METHOD(CoveredRobot,
                 "a failed node's cover ends with the last process of its launch",
                 "[launch]") {
    start_daemon();
    RosProcess planner = start("planner", 1);
    latch("mapper", "/map", {1}, 1).exit(1);
    world.run(1min);
    CHECK(echo("/map") == "1");
    GENERATE(false, true) ? planner.crash() : planner.exit();
    CHECK(echo("/map").empty());
}

TEST_CASE_METHOD(CoveredRobot, "a hung node is covered although its process runs", "[launch]") {
    start_daemon();
    world.isolate(latch("mapper", "/map", {1}).application());
    world.run(25s);
    CHECK(echo("/map") == "1");
}

}  // namespace process_end_test
