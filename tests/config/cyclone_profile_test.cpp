// From CYCLONEDDS_URI to the daemon's options.
#include "profile_setup.hpp"

namespace cyclone_profile_test {

using namespace durability::test;

// The text of each case is the value of the variable.
void check_uris(const std::vector<ProfileCase>& cases) {
    const ScratchFolder directory;
    for (ProfileCase one : cases) {
        one.variables.push_back("CYCLONEDDS_URI=" + one.text);
        check_plan(one, directory);
    }
}

// The text of each case is the content of a file.
void check_files(const std::vector<ProfileCase>& cases) {
    const ScratchFolder directory;
    for (ProfileCase one : cases) {
        one.variables.push_back("CYCLONEDDS_URI=file://" + directory.write("c.xml", one.text));
        check_plan(one, directory);
    }
}

std::string general(const std::string& name, const std::string& value) {
    return "<General><" + name + ">" + value + "</" + name + "></General>";
}
std::string discovery(const std::string& name, const std::string& value) {
    return "<Discovery><" + name + ">" + value + "</" + name + "></Discovery>";
}
std::string interface(const std::string& attributes) {
    return general("Interfaces", "<NetworkInterface " + attributes + "/>");
}
std::string peer(const std::string& address) {
    return discovery("Peers", "<Peer address='" + address + "'/>");
}
std::string no_multicast() {
    return general("AllowMulticast", "false") + peer("base");
}
std::string unicast() {
    return no_multicast() + discovery("ParticipantIndex", "auto");
}
constexpr const char* unicast_changes = "network.peers=base network.multicast=false";
constexpr const char* cyclone = "RMW_IMPLEMENTATION=rmw_cyclonedds_cpp";

TEST_CASE("the peers and the multicast settings of Cyclone DDS are taken over") {
    check_uris({
        {peer("base") + peer("udp/192.0.2.7:7410, base") + peer("localhost") + peer("239.255.0.1"),
         "network.peers=base,192.0.2.7:7410"},
        {discovery("Peers", "<Group><Peer address='a'/></Group>"), "network.peers=a"},
        {peer("fc94::2"), "", "do not use IPv6"},
        {peer("192.0.2.300") + peer("base"), "network.peers=base", skipped("'192.0.2.300' in CYC")},
        {unicast(), unicast_changes},
        {unicast() + general("AllowMulticast", "spdp"), "network.peers=base"},
        {unicast() + general("AllowMulticast", "ssm"), unicast_changes},
        {unicast() + interface("name='eth0' allow_multicast='spdp'"),
         "network.interfaces=eth0 network.peers=base"},
        {peer("base") + interface("autodetermine='true' multicast='false'"), unicast_changes},
        {general("AllowMulticast", "false") + discovery("ParticipantIndex", "auto"),
         "network.multicast=false",
         "name no other host"},
        {unicast(), "network.peers=base", "stays true", {}, "domains: [0, 1]"},
        {peer("base"), "network.peers=base", "stays false", {}, "network: {multicast: false}"},
        {peer("base"), "network.peers=base", "", {"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"}},
        {general("AllowMulticast", "true"),
         "network.interfaces=lo",
         "overrides the discovery range",
         {"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"}},
        {peer("base"),
         "network.interfaces=lo",
         "only the loopback",
         {"ROS_DISTRO=humble", "ROS_LOCALHOST_ONLY=1", cyclone}},
    });
}

TEST_CASE("Cyclone DDS nodes without multicast need a participant index") {
    const std::string advice = skipped("Set Discovery/ParticipantIndex to auto");
    check_uris({
        {no_multicast(), unicast_changes, advice, {"ROS_DISTRO=humble", cyclone}},
        {no_multicast(), unicast_changes, "", {"ROS_DISTRO=jazzy", cyclone}},
        {no_multicast(), unicast_changes, "Cyclone DDS 0.10"},
        {no_multicast() + discovery("ParticipantIndex", "none"), unicast_changes, advice},
        {no_multicast() + discovery("ParticipantIndex", "50"), unicast_changes, "with its port"},
        {discovery("ParticipantIndex", "none"), ""},
        {discovery("ParticipantIndex", "34"), "", skipped("below 33")},
    });
}

TEST_CASE("the interfaces of Cyclone DDS are taken over") {
    const std::string eth0 = interface("name='eth0'");
    check_uris({
        {eth0 + interface("address='198.51.100.1'"), "network.interfaces=eth0,198.51.100.1"},
        {interface("address='198.51.100.128'"), "network.interfaces=wlan0"},
        {interface("address='127.0.0.1'"), "network.interfaces=lo"},
        {interface("name='tun0' presence_required='false'"), "network.interfaces=tun0", "is up"},
        {interface("address='203.0.113.0'") + eth0, "", skipped("no interface is on that network")},
        {interface("address='robot'"), "", skipped("not an IP address")},
        {interface("autodetermine='true'"), ""},
        {interface("autodetermine='true'") + eth0, "", "choose an interface"},
        {general("NetworkInterfaceAddress", "eth0,172.17.0.0"), "network.interfaces=eth0,docker0"},
        {general("NetworkInterfaceAddress", "192.0.2"), "", skipped("nor an address")},
        {general("NetworkInterfaceAddress", "auto"), ""},
        {general("Transport", "udp6") + interface("address='2001:db8::1'"),
         "network.interfaces=2001:db8::1 network.ipv6=true",
         "no NAT"},
        {eth0, "network.interfaces=eth0", "", {}, "network: {interfaces: [lo]}"},
        {eth0, "", skipped("Set network.interfaces by hand"), {}, "domains: [0, 1]"},
        {eth0, "", "stays as it is", {}, "domains: [0, 1]\nnetwork: {interfaces: [wlan0]}"},
        {eth0, "network.interfaces=eth0", "", {"ROS_DISTRO=jazzy", cyclone}},
        {eth0, "", "set RMW_IMPLEMENTATION", {"ROS_DISTRO=jazzy"}},
        {eth0, "", "", {"RMW_IMPLEMENTATION=rmw_fastrtps_cpp"}},
    });
}

TEST_CASE("the ports, domain and tag of Cyclone DDS are taken over or named") {
    const std::string base = discovery("Ports", "<Base>9000</Base>");
    const std::string gain = discovery("Ports", "<ParticipantGain>4</ParticipantGain>");
    const std::string tag = discovery("Tag", "fleet");
    check_uris({
        {base, "network.port_base=9000"},
        {base + discovery("Ports", "<DomainGain>100</DomainGain>"),
         "domains=2 network.port_base=8700",
         "",
         {"ROS_DOMAIN_ID=2"}},
        {discovery("Ports", "<MulticastMetaOffset>5</>"), "network.port_base=7405"},
        {unicast() + discovery("Ports", "<UnicastMetaOffset>20</>"),
         unicast_changes + std::string(" network.port_base=7410")},
        {gain, ""},
        {gain + unicast(), unicast_changes, skipped("ParticipantGain '4'")},
        {discovery("Ports", "<Base>70000</Base>"), "", skipped("no network.port_base")},
        {discovery("Ports", "<Base>9,000</Base>"), "", skipped("not a decimal number")},
        {base, "", skipped("one daemon for each domain"), {}, "domains: [0, 1]"},
        {base, "", skipped("set RMW_IMPLEMENTATION"), {"ROS_DISTRO=jazzy"}},
        {peer("localhost"), "", "stays 9000", {}, "network: {port_base: 9000}"},
        {discovery("ExternalDomainId", "9"), "domains=9", "", {"ROS_DOMAIN_ID=2"}},
        {discovery("ExternalDomainId", "233"), "", skipped("0 to 232")},
        {tag, "", skipped("access: [{ domain: 0, tag: \"fleet\" }]")},
        {tag, "", "", {}, "access: [{ domain: 0, tag: \"fleet\" }]"},
        {tag, "", skipped("Set tag: \"fleet\""), {}, "access: [{ tag: other }]"},
        {peer("localhost"), "", "has no domain tag", {}, "access: [{ tag: other }]"},
    });
}

TEST_CASE("the settings of Cyclone DDS that the daemon cannot follow are named") {
    const std::string security = "<Security><Authentication><Library path='a'/>";
    check_uris({
        {general("Transport", "tcp"), "", skipped("only by UDP")},
        {"<TCP><Enable>true", "", skipped("only by UDP")},
        {discovery("SPDPMulticastAddress", "239.255.0.2"), "", skipped("standard discovery group")},
        {discovery("SPDPMulticastAddress", "239.255.0.1"), ""},
        {general("MulticastTimeToLive", "0"), "network.reach=host"},
        {general("MulticastTimeToLive", "8"), "", "passes no router"},
        {general("EnableMulticastLoopback", "false"), "", skipped("would not hear")},
        {general("ExternalNetworkAddress", "203.0.113.1"), "", skipped("NAT")},
        {general("DontRoute", "true"), "network.reach=subnet"},
        {general("DontRoute", "true"), "", "reach stays host", {}, "network: {reach: host}"},
        {general("MulticastTimeToLive", "0"),
         "",
         skipped("one daemon for each domain"),
         {},
         "domains: [0, 1]"},
        {general("MulticastRecvNetworkInterfaceAddresses", "all"), "", "listens on"},
        {unicast() + "<Compatibility><ManySocketsMode>none",
         unicast_changes,
         skipped("no unicast")},
        {"<Partitioning><IgnoredPartitions><IgnoredPartition DCPSPartitionTopic='*.a'/>",
         "",
         "cannot record"},
        {security, "", skipped("security.keystore")},
        {security, "", "keystore stays", {}, "security: {keystore: /keys}"},
        {general("AlowMulticast", "false"), "", skipped("Did you mean AllowMulticast?")},
        {general("AllowMulticast", "off"), "", skipped("no such mode")},
        {discovery("Rendezvous", "a"), "", "is unknown"},
        {general("MaxMessageSize", "1400B") + "<Tracing><OutputFile>${UNSET}", ""},
    });
}

TEST_CASE("CYCLONEDDS_URI may have fragments, abbreviations, variables and several domains") {
    const ScratchFolder files;
    const std::string first = files.write("a.xml", "<CycloneDDS>" + unicast() + "</CycloneDDS>");
    const std::string seven = "<Domain id='7'>" + peer("seven") + "</Domain>";
    check_uris({
        {first + ", ,<Gen><Allow>true</></>,file://" + first, unicast_changes},
        {first + ",<gen><allow>TRUE</></><Disc><Peers><Peer addr='b'/>", "network.peers=base,b"},
        {peer("${BASE}.${NET:-${LAN:-local}}${BASE:+:7410}"),
         "network.peers=a.local:7410",
         "",
         {"BASE=a"}},
        {peer("robot${CYCLONEDDS_DOMAIN_ID}"), "network.peers=robot0"},
        {interface("name='${NIC}'"), "", skipped("the variable NIC is not set")},
        {peer("${BASE"), "", skipped("malformed")},
        {seven + peer("b"), "network.peers=b"},
        {seven + peer("b"), "domains=7 network.peers=seven,b", "", {"ROS_DOMAIN_ID=7"}},
        {seven, "", skipped("Set ROS_DOMAIN_ID=7")},
        {seven, "", "take domain 0", {"ROS_DISTRO=jazzy", cyclone}},
        {first + "," + files.path("missing.xml"), "", skipped("missing.xml")},
    });
}

TEST_CASE("a Cyclone DDS file is read as leniently as Cyclone DDS reads it") {
    const auto file = [](const std::string& sections) {
        return "<CycloneDDS xmlns='https://cdds.io/config'>\r\n<Domain Id='any'>\r\n" + sections +
               "</Domain></CycloneDDS>";
    };
    const std::string expected = "network.peers=base";
    check_files({
        {"<!-- ---- caf\xe9 ---- -->\n<?xml version='1.0' encoding='utf8'?><!DOCTYPE a>" +
             file(peer("base") + "<!--" + peer("old") + "-->") + "\x1a",
         expected},
        {file(discovery("Peers", "<peer ADDRESS=\u201cbase\u201dPruneDelay='inf'/>")), expected},
        {file(discovery("Tag", "<![CDATA[a<b]]>")), "", skipped("'a<b'")},
        {file("<!--\n-->" + general("Transport", "\n tcp\n")), "", skipped("c.xml:4 is not")},
        {file("<General>"), "", skipped("line 3: mismatched tag")},
        {"", "", "has no element"},
        {peer("base"), "", skipped("not CycloneDDS")},
        {std::string("\xff\xfe<\0C\0", 6), "", skipped("UTF-16")},
        {"<CycloneDDS><!--" + std::string(1U << 20U, ' ') + "--></CycloneDDS>",
         "",
         skipped("more than 1 MiB")},
    });
}

}  // namespace cyclone_profile_test
