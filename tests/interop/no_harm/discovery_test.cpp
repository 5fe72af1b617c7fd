// The daemon does not change which nodes find and understand each other: H3 and H8.
#include "scenario.hpp"

#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <map>

namespace durability::interop::no_harm::discovery_test {
namespace {

void command_from_laptop(std::string_view rules) {
    for_each_vendor_and_confinement([&](Site& site, Vendor vendor, const Words& confined) {
        site.robot.start_daemon(rules);
        Node motor(site.robot, vendor, "motor", confined);
        Node logger(site.robot, vendor, "logger", confined);
        motor.subscribe("/cmd_vel", "volatile depth=10");
        site.robot.await_output({"explain", "/cmd_vel"}, logger.subscribe("/cmd_vel"));

        outlast_daemon_startup();
        Node laptop(site.remote, vendor, "teleop");
        site.robot.await_output({"explain", "/cmd_vel"}, laptop.latch("/cmd_vel", "forward"));
        if (rules == requested) site.robot.await_stored("/cmd_vel", "forward");
        std::this_thread::sleep_for(1s);
        laptop.end(Fate::ended);
        Node late(site.robot, vendor, "late", confined);
        late.subscribe("/cmd_vel");
        watch(6s);
        for (const Node* node : {&motor, &logger, &late})
            node->expect_received("/cmd_vel", {});

        // Control: the daemon does serve the robot's own data to a confined node.
        latch_and_end(
            site.robot, {site.robot, vendor, "map_server", confined}, "/map", "own", Fate::killed);
        late.subscribe("/map");
        late.await_value("/map", "own");
    });
}

TEST_CASE("a confined robot gets no command from a laptop: covered", "[H3]") {
    command_from_laptop("");
}

TEST_CASE("a confined robot gets no command from a laptop: requested", "[H3]") {
    command_from_laptop(requested);
}

void two_robots(std::string_view rules) {
    for_each_vendor_and_confinement([&](Site& site, Vendor vendor, const Words& confined) {
        site.cut_link();
        // The short lease makes the daemons announce themselves more often.
        for (Host* host : {&site.robot, &site.remote})
            host->start_daemon(rules, "network_lease: 6s\n");
        Node server(site.remote, vendor, "map_server", confined);
        server.latch("/map", "cellar");
        Node present(site.remote, vendor, "planner", confined);
        present.subscribe("/map");
        present.await_value("/map", "cellar");
        site.remote.await_stored("/map", "cellar");
        latch_and_end(site.robot,
                      {site.robot, vendor, "map_server", confined},
                      "/map",
                      "attic",
                      Fate::killed);
        site.robot.await_live_writers("/map", 0);

        site.restore_link();
        for (const Host* host : {&site.robot, &site.remote})
            host->await_output({"events", "--json"}, "PeerServiceFound");
        watch();
        Node here(site.robot, vendor, "rviz", confined);
        Node there(site.remote, vendor, "rviz", confined);
        here.subscribe("/map");
        there.subscribe("/map");
        here.await_value("/map", "attic");
        there.await_value("/map", "cellar");
        watch();
        present.expect_received("/map", {"cellar"});
        there.expect_received("/map", {"cellar"});
        here.expect_received("/map", {"attic"});
    });
}

TEST_CASE("two confined robots with a daemon each keep their own maps: covered", "[H3]") {
    two_robots("");
}

TEST_CASE("two confined robots with a daemon each keep their own maps: requested", "[H3]") {
    two_robots(requested);
}

void change_of_release(const Words& earlier, const Words& later) {
    for_each_vendor([&](Site& site, Vendor vendor) {
        const std::string graph = "ros_discovery_info";
        site.robot.start_daemon("", "compatibility: {ros_node_names: plain}\n");
        Node visitor(site.robot, vendor, "visitor", earlier);
        visitor.await_value(graph, "durabilityd");
        visitor.end(Fate::ended);
        Node talker(site.robot, vendor, "talker", later);
        Node listener(site.robot, vendor, "listener", later);
        talker.latch("/map", "floor");
        site.robot.await_stored("/map", "floor");
        listener.await_value(graph, "talker");
        talker.await_value(graph, "listener");
        watch();
        for (const Node* node : {&talker, &listener})
            expect(!node->has(graph, "MALFORMED"), "every graph message has the node's Gid size");
    });
}

TEST_CASE("Humble nodes can read the graph after an Iron node has run", "[H8]") {
    change_of_release({"iron"}, {});
}

TEST_CASE("Iron nodes can read the graph after a Humble node has run", "[H8]") {
    change_of_release({}, {"iron"});
}

TEST_CASE("the daemon leaves the four participant indexes that Fast DDS probes to the nodes",
          "[indexes]") {
    run_once([](Site& site) {
        site.robot.start_daemon();
        const Words unicast{"initial_peer"};
        std::vector<Node> subscribers;
        for (int i = 1; i <= 4; ++i) {
            subscribers.emplace_back(
                site.robot, Vendor::fastdds, fmt::format("sub_{}", i), unicast);
            subscribers.back().subscribe("/scan", "volatile");
        }
        Node lidar(site.robot, Vendor::fastdds, "lidar", unicast);
        lidar.advertise("/scan", "volatile");
        for (const Node& subscriber : subscribers)
            lidar.reach(subscriber, "/scan");

        // Control: the daemon still finds these nodes.
        latch_and_end(site.robot, std::move(lidar), "/model", "a1", Fate::killed);
        subscribers.back().subscribe("/model");
        subscribers.back().await_value("/model", "a1");
    });
}

TEST_CASE("known nodes are still recorded when multicast stops working", "[multicast]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        site.robot.start_daemon(requested);
        Node local(site.robot, vendor, "local");
        Node sibling(site.robot, vendor, "sibling");
        Node remote(site.remote, vendor, "remote");
        const auto record = [&](Node& node, const std::string& topic) {
            node.latch(topic, "value");
            site.robot.await_stored(topic, "value");
        };
        record(local, "/first");
        record(remote, "/second");
        site.robot.network().filter_input("ip saddr 192.0.2.2 ip daddr 224.0.0.0/4 drop");
        record(remote, "/over_a_lossy_link");
        site.robot.world().stop_daemon();
        site.robot.start_daemon(requested, "network: {multicast: false}\n");
        record(local, "/after_the_restart");
    });
}

// The addresses that Cyclone DDS has taken from each announcement of the daemon's reader, as its
// discovery trace shows them.
Words addresses_of_reader(const test::Process& node) {
    const std::string before = "(as ";
    Words found;
    for (const std::string& line : node.lines()) {
        if (line.find("durabilityd=stores") == std::string::npos ||
            line.find(before) == std::string::npos)
            continue;
        const std::size_t begin = line.find(before) + before.size();
        found.push_back(line.substr(begin, line.find(" ssm=") - begin));
    }
    return found;
}

// Cyclone DDS 0.10 can deadlock or abort when it replaces the addresses of a known endpoint, and it
// does so unless there is one address, which has not changed.
TEST_CASE("a restart of the daemon does not make Cyclone DDS replace an endpoint's addresses") {
    run_once([](Site& site) {
        World& world = site.robot.world();
        site.robot.start_daemon(requested);
        const auto start = [&](const std::string& interfaces, const Words& options) {
            Words command{"env",
                          "CYCLONEDDS_URI=<General><Interfaces>" + interfaces +
                              "</Interfaces></General><Tracing><Category>discovery</Category>"
                              "<OutputFile>stdout</OutputFile></Tracing>",
                          test::program_path("peer_cyclone")};
            command.insert(command.end(), options.begin(), options.end());
            command.insert(command.end(),
                           {"--domain", std::to_string(world.domain()), "--loopback", "no"});
            command.insert(command.end(), {"--topic", "rt/map", "--durability", "transient_local"});
            return site.robot.launch(command);
        };
        const std::string cable = R"(<NetworkInterface name="eth0"/>)";
        const auto on_cable = start(cable, {"pub", "--count", "1"});
        const auto on_both = start(cable + R"(<NetworkInterface name="lo"/>)", {"pub"});
        const std::map<const test::Process*, std::string> nodes{{on_cable.get(), "udp/192.0.2.1:"},
                                                                {on_both.get(), "udp/127.0.0.1:"}};
        for (const auto& entry : nodes) {
            const test::Process& node = *entry.first;
            const std::string& address = entry.second;
            await([&] { return node.output().find("MATCHED 1") != std::string::npos; }, "a match");
            world.stop_daemon();
            const std::size_t earlier = addresses_of_reader(node).size();
            world.start_daemon();
            await([&] { return addresses_of_reader(node).size() > earlier; }, "an announcement");
            for (const std::string& taken : addresses_of_reader(node))
                expect(taken.starts_with(address) && taken.find(' ') == std::string::npos,
                       fmt::format("only {}, but: {}", address, taken));
        }
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::discovery_test
