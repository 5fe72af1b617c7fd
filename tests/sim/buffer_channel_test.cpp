// On ROS 2 Lyrical a publisher of a message with a uint8[] field has a second writer, on
// TOPIC/_buf_cpu, and sends each message through one of the two.
#include "sim/covered_robot.hpp"

#include <catch2/catch.hpp>

namespace buffer_channel_test {

using namespace durability;
using namespace durability::test;

namespace {

struct Robot : CoveredRobot {
    struct Publisher {
        RosProcess process;
        ModelWriter& parent;
        ModelWriter& channel;
    };
    // The channel's writer is not in the graph.
    Publisher advertise(std::uint32_t launch = 1) {
        RosProcess process = start("mapper", launch);
        ModelWriter& parent = process.advertise("/cloud");
        EndpointChoice choice{.topic = "rt/cloud/_buf_cpu", .type = parent.data().type, .depth = 1};
        choice.applies_depth = true;
        choice.user_data.assign(parent.data().qos.user_data.begin(),
                                parent.data().qos.user_data.end());
        return {process, parent, world.create_writer(process.application(), choice)};
    }
    void add_rule(ServeKind serve) {
        TopicRule rule;
        rule.topic = "rt/cloud";
        rule.serve = serve;
        rule.default_scope = ContractScope::node;
        world.config.topics.insert(world.config.topics.begin(), rule);
    }
    // The rows of the status; those that are not kept have a minus sign.
    std::string rows() {
        const DomainStatus status = world.daemon().status();
        std::string text;
        for (const TopicStatus& topic : status.topics)
            text += "+" + topic.topic;
        for (const TopicStatus& topic : status.not_kept)
            text += "-" + topic.topic;
        return text;
    }
};

TEST_CASE("serve: never also holds for the buffer channel") {
    Robot robot;
    robot.add_rule(ServeKind::never);
    robot.start_daemon();
    Robot::Publisher mapper = robot.advertise();
    mapper.process.publish(mapper.channel, {7});
    robot.world.run(2s);
    CHECK(robot.rows() == "-rt/cloud");
    mapper.process.crash();
    CHECK(robot.echo("/cloud/_buf_cpu").empty());
    CHECK(robot.echo("/cloud").empty());
}

TEST_CASE("a buffer channel is kept and served as its parent topic") {
    Robot robot;
    const bool is_kept = GENERATE(false, true);
    const bool does_parent_follow = GENERATE(false, true);
    CAPTURE(is_kept, does_parent_follow);
    if (is_kept) robot.add_rule(ServeKind::transient_local);
    robot.start_daemon();
    Robot::Publisher mapper = robot.advertise();
    mapper.process.publish(mapper.channel, {7});
    robot.world.run(2s);
    if (does_parent_follow) mapper.process.publish(mapper.parent, {8});
    robot.world.run(2s);
    CHECK(robot.rows() == "+rt/cloud");
    mapper.process.crash();
    robot.world.run(25s);
    // Both messages may come, like those of two publishers, but the newer one comes last.
    CHECK_THAT(robot.echo("/cloud"), Catch::EndsWith(does_parent_follow ? "8" : "7"));
    CHECK(robot.echo("/cloud/_buf_cpu").empty());
}

TEST_CASE("a restarted node replaces what it had sent through its buffer channel") {
    Robot robot;
    if (GENERATE(false, true)) robot.add_rule(ServeKind::transient_local);
    robot.start_daemon();
    for (const std::uint32_t value : {7U, 8U}) {
        Robot::Publisher mapper = robot.advertise(value);
        mapper.process.publish(value == 7 ? mapper.channel : mapper.parent, {value});
        robot.world.run(2s);
        mapper.process.crash();
        robot.world.run(25s);
        CHECK(robot.world.daemon().explain("rt/cloud").groups.size() == 1);
        CHECK(robot.echo("/cloud") == std::to_string(value));
    }
    CHECK(robot.world.daemon().status().topics.at(0).retained_samples == 1);
}

TEST_CASE("a live buffer channel serves its own subscribers, and the daemon the others") {
    Robot robot;
    robot.add_rule(ServeKind::transient_local);
    robot.start_daemon();
    Robot::Publisher mapper = robot.advertise();
    mapper.process.publish(mapper.channel, {7});
    robot.world.run(10s);
    RosProcess viewer = robot.start("viewer");
    const AppReader& on_parent = viewer.subscribe("/cloud");
    const AppReader& on_channel = viewer.subscribe("/cloud/_buf_cpu");
    robot.world.run(10s);
    CHECK(heard_by(on_parent).empty());
    CHECK(heard_by(on_channel) == "7");
    CHECK(robot.echo("/cloud") == "7");
}

}  // namespace
}  // namespace buffer_channel_test
