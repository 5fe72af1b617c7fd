// A robot on which every latched topic has crash cover, and a laptop beside it. A test that makes
// one runs once for each vendor.
#pragma once

#include "sim/days/ros_process.hpp"

#include <catch2/catch.hpp>

#include <string>

namespace durability::test {

struct CoveredRobot {
    World world;
    VendorId vendor{GENERATE(vendor::eprosima, vendor::eclipse)};
    Placement place;  // of the nodes that start from now on

    CoveredRobot() {
        world.use_hosts(2);
        world.use_bridge();
        world.config = covering_config();
    }
    void start_daemon() {
        world.start_daemon();
        world.run(5s);
    }
    RosProcess start(const std::string& node, std::uint32_t launch = 0) {
        RosProcess process(world, {node, vendor, place, RosRelease::iron, launch});
        world.run(50ms);
        return process;
    }
    RosProcess latch(const std::string& node,
                     const std::string& topic,
                     const RosMessage& message,
                     std::uint32_t launch = 0) {
        RosProcess process = start(node, launch);
        process.publish(process.advertise(topic), message);
        world.run(100ms);
        return process;
    }
    // What a tool gets that subscribes now and then exits.
    std::string echo(const std::string& topic, Placement where) {
        RosProcess tool(world, {"_ros2cli_1", vendor, where});
        const AppReader& reader = tool.subscribe(topic, {.depth = 10});
        world.run(6s);
        tool.exit();
        return heard_by(reader);
    }
    std::string echo(const std::string& topic) { return echo(topic, place); }
    // The publishers of the topic in the graph of a node.
    static std::size_t publishers_for(const RosProcess& node, const std::string& topic) {
        return node.application().known_writers("rt" + topic);
    }
    // The reason that `explain` gives for the publisher that ended last.
    std::string why_withheld(const std::string& topic) {
        return world.daemon().explain("rt" + topic).groups.at(0).ended_writers.at(0).withheld;
    }
    std::string lines_of(EventKind kind) {
        std::string lines;
        for (const Event& event : world.daemon().events()) {
            if (event.kind == kind) lines += to_line(event) + "\n";
        }
        return lines;
    }
};

}  // namespace durability::test
