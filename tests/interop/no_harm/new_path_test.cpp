// A robot's nodes use only eth0. The daemon, without network.interfaces, must not let them discover
// a program on another interface by joining the discovery group there.
#include "scenario.hpp"

#include <catch2/catch.hpp>

#include <fstream>

namespace durability::interop::no_harm::new_path_test {
namespace {

// The options of a node whose vendor profile names only eth0.
Words on_eth0(Host& robot) {
    const std::string file = (robot.world().directory() / "eth0.xml").string();
    std::ofstream(file)
        << "<profiles><transport_descriptors><transport_descriptor>"
           "<transport_id>udp</transport_id><type>UDPv4</type>"
           "<interfaceWhiteList><address>192.0.2.1</address></interfaceWhiteList>"
           "</transport_descriptor></transport_descriptors>"
           "<participant profile_name='robot' is_default_profile='true'><rtps>"
           "<userTransports><transport_id>udp</transport_id></userTransports>"
           "<useBuiltinTransports>false</useBuiltinTransports></rtps></participant></profiles>";
    return {"profile",
            "FASTRTPS_DEFAULT_PROFILES_FILE=" + file,
            "FASTDDS_DEFAULT_PROFILES_FILE=" + file,
            "CYCLONEDDS_URI=<General><Interfaces><NetworkInterface name='eth0'/></Interfaces>"
            "</General>"};
}

// The other host has a route to all addresses of the robot, as a container has.
void connect_by_wlan(const Host& robot, const Host& other) {
    connect(robot.network(), "wlan0", other.network(), "eth0");
    robot.shell("ip address add 198.51.100.1/24 dev wlan0; ip link set wlan0 up");
    other.shell(
        "ip address add 198.51.100.3/24 dev eth0; ip link set eth0 up;"
        "ip route add default via 198.51.100.1");
    await([&] { return other.network().ip({"link"}).find("state UP") != std::string::npos; },
          "the link comes up");
}

void expect_no_command(const Host& robot, const Node& motor, Node& simulator) {
    robot.await_output({"explain", "/cmd_vel"}, simulator.advertise("/cmd_vel", "volatile"));
    for (int i = 0; i < 8; ++i) {
        simulator.publish("/cmd_vel", "forward");
        watch(500ms);
    }
    motor.expect_received("/cmd_vel", {});
    expect(simulator.matched("/cmd_vel") == 0, "the simulator has no subscriber");
}

TEST_CASE("a simulator in a container does not reach nodes that use only eth0, and stays covered",
          "[H3]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Host container("simulator", 3);
        site.robot.contain(container);
        site.robot.start_daemon();
        Node simulator(container, vendor, "simulator");
        Node motor(site.robot, vendor, "motor", on_eth0(site.robot));
        motor.subscribe("/cmd_vel", "volatile depth=10");
        expect_no_command(site.robot, motor, simulator);

        latch_named(site.robot, simulator, "/map", "world");
        simulator.end(Fate::killed);
        Node viewer(container, vendor, "viewer");
        viewer.subscribe("/map");
        viewer.await_value("/map", "world");
    });
}

TEST_CASE("a laptop on a second network does not reach nodes that use only eth0", "[H3]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        const Host laptop("laptop", 3);
        connect_by_wlan(site.robot, laptop);
        site.robot.start_daemon(requested);
        Node motor(site.robot, vendor, "motor", on_eth0(site.robot));
        site.robot.await_output({"explain", "/cmd_vel"},
                                motor.subscribe("/cmd_vel", "volatile depth=10"));
        Node teleop(laptop, vendor, "teleop");
        expect_no_command(site.robot, motor, teleop);
        site.robot.await_output({"status", "--json"}, "do not use wlan0");
        expect(run_tool(site.robot.world(), {}).find("[eth0, lo]") != std::string::npos,
               "the overview names the fix");
        // The laptop is still recorded.
        teleop.latch("/task", "dock");
        site.robot.await_stored("/task", "dock");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::new_path_test
