// ROS 2 as it is on the wire: mangled names and the QoS of its latched topics, with the examples we
// ship as the configuration.
#include "harness.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <array>
#include <filesystem>

namespace durability::interop::ros_test {
namespace {

using Catch::Contains;
using test::Process;

struct RosTopic {
    std::string topic;
    std::string type;
};

const std::array newest_only{
    RosTopic{"rt/robot_description", "std_msgs::msg::dds_::String_"},
    RosTopic{"rt/map", "nav_msgs::msg::dds_::OccupancyGrid_"},
    // The peers' payload is no TFMessage; no_harm/parts_test.cpp has real transforms.
    RosTopic{"rt/tf_static", "tf2_msgs::msg::dds_::TFMessage_"},
};

// The daemon's configuration is that of the package, and rules of others beside it.
void use_packaged_rules(const World& world, const Words& examples = {}) {
    const auto rules = world.directory() / "conf.d";
    std::filesystem::create_directory(rules);
    const std::filesystem::path config(test::source_path("config"));
    std::filesystem::copy_file(config / "conf.d/zz-ros2.yaml", rules / "zz-ros2.yaml");
    for (const std::string& name : examples)
        std::filesystem::copy_file(config / "examples" / name, rules / name);
}

// qos_profile: RELIABLE, TRANSIENT_LOCAL, KEEP_LAST; no key. Nodes on Cyclone DDS announce no type.
Words latched(const RosTopic& of, int depth) {
    return {"--topic",
            of.topic,
            "--type-name",
            of.type,
            "--type-information",
            "no",
            "--durability",
            "transient_local",
            "--reliability",
            "reliable",
            "--history",
            fmt::format("keep_last:{}", depth),
            "--timeout",
            "120"};
}

// A node that latches one sample, with this number in it.
std::unique_ptr<Process> node(
    const World& world, Vendor vendor, const RosTopic& of, int number, const Words& more = {}) {
    Words options = latched(of, 1);
    options.insert(options.end(), more.begin(), more.end());
    options.insert(options.end(), {"--count", "1", "--start-seq", std::to_string(number)});
    auto process = world.publisher(vendor, options);
    CHECK(not_acknowledged(*process) == "");
    return process;
}

// A node that comes when the others have gone, and listens with depth 100 as tf2 does.
std::unique_ptr<Process> late_node(const World& world,
                                   Vendor vendor,
                                   const RosTopic& of,
                                   int expect) {
    Words options = latched(of, 100);
    options.insert(options.end(), {"--expect", std::to_string(expect)});
    return world.subscriber(vendor, options);
}

void check_late_nodes(const World& world, int round) {
    for (const Vendor vendor : both_vendors) {
        CAPTURE(name(vendor), round);
        std::vector<std::unique_ptr<Process>> nodes;
        nodes.reserve(newest_only.size());
        for (const RosTopic& of : newest_only)
            nodes.push_back(late_node(world, vendor, of, 1));
        for (const auto& one : nodes) {
            CHECK(flaws(*one, 1) == "");
            CHECK(summaries(*one).at(0).lowest == static_cast<std::uint64_t>(round));
        }
    }
}

TEST_CASE("latched topics of a ROS 2 robot outlive their nodes by the rules that are shipped",
          "[ros]") {
    World world;
    use_packaged_rules(world);
    world.start_daemon();
    const auto companion =
        node(world, Vendor::cyclone, {"rt/upstairs/map", newest_only[1].type}, 1);
    int round = 0;
    for (const Vendor vendor : both_vendors) {
        ++round;
        std::vector<std::unique_ptr<Process>> nodes;
        nodes.reserve(newest_only.size());
        for (const RosTopic& of : newest_only)
            nodes.push_back(node(world, vendor, of, round));
        for (const auto& one : nodes)
            meet(*one, Fate::killed);
        check_late_nodes(world, round);
    }
    world.kill_daemon();
    world.start_daemon();
    check_late_nodes(world, round);
    CHECK_THAT(run_tool(world, {"writers", "/tf_static"}), Contains("/tf_static"));
    world.stop_daemon();
}

// What lies in memory is gone, as after a start of the machine.
void start_machine_again(World& world) {
    world.stop_daemon();
    std::filesystem::remove_all(world.directory() / "run");
    std::filesystem::create_directory(world.directory() / "run");
    world.start_daemon();
}

TEST_CASE("a topic that somebody asked to keep survives a reboot, and the others their nodes only",
          "[ros]") {
    World world;
    use_packaged_rules(world);
    world.start_daemon();
    const RosTopic& description = newest_only[0];
    const RosTopic& map = newest_only[1];
    CHECK(run_tool(world, {"keep", "map"}) ==
          "map will be kept as soon as a DDS writer offers TRANSIENT_LOCAL or more\n"
          "/map will be kept as soon as a node publishes it as latched (transient local)\n");
    CHECK_THAT(run_tool(world, {"forget", "/map"}),
               Contains("/map survives only a crash of its node: the rule at"));
    meet(*node(world, Vendor::cyclone, map, 7), Fate::killed);
    meet(*node(world, Vendor::fastdds, description, 8), Fate::killed);
    CHECK(run_tool(world, {"keep", "/map"}) ==
          "/map survives its node and a reboot; 1 message kept now\n");
    start_machine_again(world);
    CHECK(run_tool(world, {"topics", "--names"}) == "/map\n");
    for (const Vendor vendor : both_vendors)
        CHECK(flaws(*late_node(world, vendor, map, 1), 1) == "");

    CHECK(run_tool(world, {"keep", "/map", "--until-reboot"}) ==
          "/map survives its node, until the next reboot; 1 message kept now\n");
    CHECK(flaws(*late_node(world, Vendor::fastdds, map, 1), 1) == "");
    start_machine_again(world);
    CHECK(run_tool(world, {"topics", "--names"}) == "");

    CHECK_THAT(run_tool(world, {"keep", "/a b"}), Contains("/a b"));
    CHECK_THAT(run_tool(world, {"forget", "/other"}), Contains("there is no rule"));
    world.stop_daemon();
}

// What RViz shows of the robot when it is started now.
void check_rviz(const World& world, const RosTopic& of, std::uint64_t number) {
    std::vector<std::unique_ptr<Process>> started;
    for (const Vendor vendor : both_vendors)
        started.push_back(late_node(world, vendor, of, 1));
    for (const auto& rviz : started) {
        const auto got = summaries(*rviz);
        CAPTURE(number, rviz->output());
        REQUIRE(got.size() == 1);
        CHECK(got[0].valid == 1);
        CHECK(got[0].highest == number);
    }
}

TEST_CASE("a robot's day: what RViz shows is what the newest life of the node said",
          "[ros][cpu:5]") {
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    CAPTURE(name(vendor));
    World world;
    use_packaged_rules(world);
    world.start_daemon();
    const RosTopic& description = newest_only[0];
    const auto start_node = [&](int number) {
        return node(world, vendor, description, number, {"--node", "robot_state_publisher"});
    };
    const auto first = start_node(1);
    check_rviz(world, description, 1);
    CHECK_THAT(run_tool_until(world, {"writers"}, {"/robot_state_publisher"}),
               Contains("/robot_state_publisher"));
    meet(*first, Fate::killed);
    check_rviz(world, description, 1);

    // Started again, with another description.
    const auto second = start_node(2);
    check_rviz(world, description, 2);
    meet(*second, Fate::killed);
    check_rviz(world, description, 2);

    // Power off; the robot was changed meanwhile.
    CHECK_THAT(run_tool(world, {"keep", "/robot_description"}), Contains("survives its node and"));
    start_machine_again(world);
    const auto third = start_node(3);
    check_rviz(world, description, 3);
    meet(*third, Fate::killed);
    start_machine_again(world);
    check_rviz(world, description, 3);
    world.stop_daemon();
}

TEST_CASE("a node that takes the first description gets that of today, where there is one",
          "[ros]") {
    World world;
    use_packaged_rules(world);
    world.start_daemon();
    const RosTopic& description = newest_only[0];
    const Vendor vendor = Vendor::fastdds;
    meet(*node(world, vendor, description, 1), Fate::killed);
    CHECK_THAT(run_tool(world, {"keep", "/robot_description"}), Contains("survives its node and"));
    start_machine_again(world);
    const auto control = late_node(world, vendor, description, 1);
    REQUIRE(control->wait_line("MATCHED", patience).has_value());
    const auto today = node(world, vendor, description, 2);
    const auto got = summaries(*control);
    REQUIRE(got.size() == 1);
    CHECK(got[0].valid == 1);
    CHECK(got[0].lowest == 2);
    world.stop_daemon();
}

// A writer that needs nobody to listen.
std::unique_ptr<Process> unheard(const World& world,
                                 Vendor vendor,
                                 const std::string& topic,
                                 const std::string& durability) {
    return world.publisher(vendor,
                           {"--topic",
                            topic,
                            "--type-name",
                            "some_msgs::msg::dds_::Some_",
                            "--durability",
                            durability,
                            "--history",
                            "keep_last:1",
                            "--count",
                            "1",
                            "--wait-matched",
                            "0",
                            "--timeout",
                            "120"});
}

// What the all-latched example leaves alone, and the words that explain it.
const std::array<std::pair<std::string, std::string>, 6> excluded{{
    {"rq/add_two_intsRequest", "belongs to a ROS 2 service"},
    {"rr/add_two_intsReply", "belongs to a ROS 2 service"},
    {"rt/spin/_action/status", "belongs to a ROS 2 action"},
    {"rt/rosout", "is the log of ROS 2"},
    {"rt/parameter_events", "parameter changes of ROS 2"},
    {"ros_discovery_info", "graph of nodes"},
}};

void check_excluded(const World& world, Vendor vendor, const std::string& durability) {
    CAPTURE(name(vendor), durability);
    std::vector<std::unique_ptr<Process>> writers;
    for (const auto& [topic, reason] : excluded)
        writers.push_back(unheard(world, vendor, topic, durability));
    for (const auto& [topic, reason] : excluded) {
        const std::string text = run_tool_until(world, {"explain", topic}, {reason});
        CHECK_THAT(text, Contains("Not served: ") && Contains(reason) && Contains("To do: "));
    }
    for (const auto& one : writers)
        meet(*one, Fate::ended);
}

TEST_CASE("every latched ROS 2 topic can be kept, and services, actions and logs are not",
          "[ros]") {
    World world;
    use_packaged_rules(world);
    cover_all_topics(world);
    world.start_daemon();
    for (const Vendor vendor : both_vendors) {
        check_excluded(world, vendor, "transient_local");
        const RosTopic dock{fmt::format("rt/dock_{}", name(vendor)), "a_msgs::msg::dds_::Dock_"};
        const auto writer = node(world, vendor, dock, 1);
        meet(*writer, Fate::killed);
        for (const Vendor reader : both_vendors)
            CHECK(flaws(*late_node(world, reader, dock, 1), 1) == "");
    }
    // A durable writer would need no rule, were it of any other topic.
    check_excluded(world, Vendor::cyclone, "transient");
    const auto costmap =
        unheard(world, Vendor::cyclone, "rt/local_costmap/costmap", "transient_local");
    CHECK_THAT(
        run_tool_until(world, {"explain", "/local_costmap/costmap"}, {"leaves the topic out"}),
        Contains("/local_costmap/costmap in domain"));
    CHECK(run_tool(world, {"topics", "--names"}) ==
          "/dock_cyclone\n/dock_fastdds\n/local_costmap/costmap\n");
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::ros_test
