// `durabilityctl setup` and stock nodes that get the same XML profile. The robot is 192.0.2.1, the
// other host 192.0.2.2.
#include "interop/no_harm/scenario.hpp"
#include "server.hpp"

#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <cstdlib>
#include <fstream>

namespace durability::interop::no_harm::vendor_profiles_test {
namespace {

// Writes a profile, and returns the variable that selects it.
std::string profile_variable(Site& site, Vendor vendor, const std::string& xml) {
    const std::string path = site.robot.world().directory() / "profile.xml";
    std::ofstream(path) << xml;
    if (vendor == Vendor::cyclone) return "CYCLONEDDS_URI=file://" + path;
    return (has_fastdds_3() ? "FASTDDS_DEFAULT_PROFILES_FILE="
                            : "FASTRTPS_DEFAULT_PROFILES_FILE=") +
           path;
}

std::string cyclone_xml(std::string_view sections) {
    return fmt::format("<CycloneDDS><Domain Id='any'>{}</Domain></CycloneDDS>", sections);
}

std::string fastdds_xml(std::string_view rtps, std::string_view transport = "") {
    return fmt::format(R"(<profiles><transport_descriptors><transport_descriptor>
          <transport_id>udp</transport_id><type>UDPv4</type>{}
        </transport_descriptor></transport_descriptors>
        <participant profile_name="node" is_default_profile="true"><rtps>
          <userTransports><transport_id>udp</transport_id></userTransports>
          <useBuiltinTransports>false</useBuiltinTransports>{}
        </rtps></participant></profiles>)",
                       transport,
                       rtps);
}

void set_up_and_start(Host& host, const std::string& variable) {
    const char* other = std::getenv("DURABILITYD_UNDER_TEST");  // NOLINT(concurrency-mt-unsafe)
    host.shell(fmt::format(
        "env -u ROS_DISTRO -u ROS_DOMAIN_ID -u RMW_IMPLEMENTATION '{0}' '{1}' setup --yes "
        "--config '{2}/durabilityd.yaml' --socket '{2}/none'",
        variable,
        other == nullptr ? test::program_path("durabilityctl")
                         : fmt::format("{}/durabilityctl", other),
        host.world().directory().string()));
    host.world().start_daemon();
}

// A node on the robot crashes, and late subscribers on both hosts get its map.
void expect_crash_cover(Site& site, Vendor vendor, const std::string& variable) {
    const Words options{"profile", variable};
    latch_and_end(
        site.robot, Node(site.robot, vendor, "map_server", options), "/map", "hall", Fate::killed);
    for (const Host* host : {&site.robot, &site.remote}) {
        Node late(*host, vendor, "late", options);
        late.subscribe("/map");
        late.await_value("/map", "hall");
        late.end(Fate::ended);
    }
}

TEST_CASE("after setup, nodes whose profile has a discovery server are served", "[server]") {
    if (const std::string reason = no_hosts(); !reason.empty()) return test::skip_test(reason);
    if (!topologies::has_server_program()) return;
    Site site;
    topologies::Server server(site.remote.network(), "192.0.2.2");
    server.start();
    std::string list =
        "<locator><udpv4><address>192.0.2.2</address><port>11811</port></udpv4></locator>";
    if (!has_fastdds_3()) {
        list =
            "<RemoteServer "
            "prefix='44.53.00.5f.45.50.52.4f.53.49.4d.41'><metatrafficUnicastLocatorList>" +
            list + "</metatrafficUnicastLocatorList></RemoteServer>";
    }
    const std::string variable = profile_variable(
        site,
        Vendor::fastdds,
        fastdds_xml("<builtin><discovery_config><discoveryProtocol>CLIENT</"
                    "discoveryProtocol><discoveryServersList>" +
                    list + "</discoveryServersList></discovery_config></builtin>"));
    set_up_and_start(site.robot, variable);
    expect_crash_cover(site, Vendor::fastdds, variable);
}

TEST_CASE("after setup, nodes whose profile has unicast peers and another port base are served") {
    const std::string cyclone = cyclone_xml(R"(
        <General><AllowMulticast>false</AllowMulticast></General>
        <Discovery><ParticipantIndex>auto</ParticipantIndex><Ports><Base>9000</Base></Ports>
          <Peers><Peer address="192.0.2.1"/><Peer address="192.0.2.2"/></Peers></Discovery>)");
    const std::string fastdds = fastdds_xml(R"(<port><portBase>9000</portBase></port><builtin>
        <metatrafficUnicastLocatorList><locator/></metatrafficUnicastLocatorList>
        <initialPeersList>
          <locator><udpv4><address>192.0.2.1</address></udpv4></locator>
          <locator><udpv4><address>192.0.2.2</address></udpv4></locator>
        </initialPeersList></builtin>)");
    for_each_vendor([&](Site& site, Vendor vendor) {
        const std::string variable =
            profile_variable(site, vendor, vendor == Vendor::cyclone ? cyclone : fastdds);
        set_up_and_start(site.robot, variable);
        expect_crash_cover(site, vendor, variable);
    });
}

TEST_CASE("after setup, the daemon keeps to the interfaces of the nodes' profile") {
    const std::string cyclone = cyclone_xml(
        "<General><Interfaces><NetworkInterface address='192.0.2.0'/></Interfaces></General>");
    const std::string fastdds = fastdds_xml("", R"(<interfaceWhiteList>
        <address>192.0.2.1</address><address>192.0.2.2</address></interfaceWhiteList>)");
    for_each_vendor([&](Site& site, Vendor vendor) {
        const Host container("simulator", 3);
        site.robot.contain(container);
        const std::string variable =
            profile_variable(site, vendor, vendor == Vendor::cyclone ? cyclone : fastdds);
        set_up_and_start(site.robot, variable);
        Node base(site.robot, vendor, "base", {"profile", variable});
        base.subscribe("/cmd_vel");
        Node simulator(container, vendor, "simulator");
        simulator.latch("/cmd_vel", "forward");
        expect_crash_cover(site, vendor, variable);
        base.expect_received("/cmd_vel", {});
        expect(simulator.matched("/cmd_vel") == 0, "the simulator finds no subscriber");
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::vendor_profiles_test
