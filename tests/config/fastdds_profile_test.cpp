// From the profiles and variables of Fast DDS to the daemon's options.
#include "profile_setup.hpp"

namespace fastdds_profile_test {

using namespace durability::test;

std::string tag(const std::string& name, const std::string& content) {
    return "<" + name + ">" + content + "</" + name + ">";
}
std::string locator(const std::string& address, int port = 0, const std::string& kind = "udpv4") {
    return tag("locator", tag(kind, tag("address", address) + tag("port", std::to_string(port))));
}
std::string participant(const std::string& rtps, const std::string& name = "node") {
    return "<participant profile_name='" + name + "' is_default_profile='true'>" +
           tag("rtps", rtps) + "</participant>";
}
std::string builtin(const std::string& content) {
    return participant(tag("builtin", content));
}
std::string discovery(const std::string& content) {
    return builtin(tag("discovery_config", content));
}
std::string client(const std::string& servers, const std::string& protocol = "CLIENT") {
    return discovery(tag("discoveryProtocol", protocol) + tag("discoveryServersList", servers));
}
std::string peers(const std::string& address) {
    return tag("initialPeersList", locator(address));
}
// A participant with this one transport.
std::string transport(const std::string& type,
                      const std::string& content = "",
                      const std::string& use_builtin = "false") {
    return tag("transport_descriptors",
               tag("transport_descriptor",
                   tag("transport_id", "t") + tag("type", type) + content)) +
           participant(tag("userTransports", tag("transport_id", "t")) +
                       tag("useBuiltinTransports", use_builtin));
}
std::string listed(const std::string& list, const std::string& name) {
    return tag(list, "<interface name='" + name + "'/>");
}

// The text of each case is the content of the element `profiles`.
void check_profiles(const std::vector<ProfileCase>& cases) {
    const ScratchFolder directory;
    for (ProfileCase one : cases) {
        one.variables.push_back("FASTRTPS_DEFAULT_PROFILES_FILE=" +
                                directory.write("f.xml", tag("dds", tag("profiles", one.text))));
        check_plan(one, directory);
    }
}

TEST_CASE("the discovery servers of a Fast DDS profile are taken over") {
    const std::string server = locator("192.0.2.8", 11'888);
    const std::string expected = "network.discovery_servers=192.0.2.8:11888";
    check_profiles({
        {client(server), expected},
        {client("<RemoteServer prefix='44.53.00.5f.45.50.52.4f.53.49.4d.41'>" +
                    tag("metatrafficUnicastLocatorList", server) + "</RemoteServer>",
                "SUPER_CLIENT"),
         expected},
        {client(locator("base") + locator("0.0.0.0", 11'812)),
         "network.discovery_servers=base:11811,127.0.0.1:11812"},
        {client(locator("${SERVER}", 11'888)), expected, "", {"SERVER=192.0.2.8"}},
        {client(server), expected, "takes precedence", {"ROS_DISCOVERY_SERVER=other"}},
        {builtin(peers("base")),
         "network.discovery_servers=s:11811",
         "",
         {"ROS_DISCOVERY_SERVER=s"}},
        {builtin(tag("discovery_config", tag("discoveryProtocol", "SERVER")) +
                 tag("metatrafficUnicastLocatorList", server)),
         expected},
        {participant(tag("easy_mode_ip", "192.0.2.8")), "network.discovery_servers=127.0.0.1:7402"},
        {client(server, "SIMPLE"), "", "no effect unless"},
        {client(server, "NONE"), "", skipped("Use SIMPLE")},
        {client(""), "", skipped("no server address")},
        {client(locator("192.0.2.8", 42'100, "tcpv4")), "", skipped("only by UDP unicast")},
        {client(locator("192.0.2.8", 70'000)), "", skipped("no port from 1 to 65535")},
    });
}

TEST_CASE("the peers, multicast settings and ports of a Fast DDS profile are taken over") {
    const std::string unicast = tag("metatrafficUnicastLocatorList", "<locator/>");
    const auto group = [](const std::string& address, int port) {
        return tag("metatrafficMulticastLocatorList", locator(address, port));
    };
    const std::string off = "network.peers=base network.multicast=false";
    check_profiles({
        {builtin(tag("initialPeersList", locator("base", 7'412) + locator("127.0.0.1"))),
         "network.peers=base:7412"},
        {builtin(unicast + peers("base")), off},
        {builtin(unicast + peers("base")), off, "", {"ROS_DISTRO=humble"}},
        {builtin(unicast + peers("base")), "network.peers=base", "", {"ROS_DISTRO=jazzy"}},
        {builtin(unicast + peers("239.255.0.1")), ""},
        {builtin(unicast + group("239.255.0.1", 0)), ""},
        {builtin(unicast), "", "", {"FASTDDS_BUILTIN_TRANSPORTS=LARGE_DATA?max_msg_size=1MB"}},
        {builtin(tag("metatrafficUnicastLocatorList", locator("0.0.0.0", 9'000)) + peers("base")),
         "network.peers=base,127.0.0.1:9000 network.multicast=false"},
        {builtin(group("239.255.0.1", 9'000)), "network.port_base=9000"},
        {builtin(group("239.255.0.9", 0)), "", skipped("standard discovery group")},
        {builtin(tag("initialPeersList", locator("base", 1, "tcpv4"))), "", skipped("only by UDP")},
        {participant(tag("port", tag("portBase", "9000") + tag("offsetd3", "20"))),
         "network.port_base=9000"},
        {participant(tag("port", tag("offsetd1", "20")) + tag("builtin", peers("base"))),
         "network.peers=base",
         skipped("offsetd1 '20'")},
        {participant(tag("participantID", "33")), "", skipped("below 33")},
        {participant(tag("participantID", "-1")), ""},
    });
}

TEST_CASE("the interfaces of a Fast DDS profile are taken over") {
    const std::string white =
        tag("interfaceWhiteList", tag("address", "192.0.2.1") + tag("address", "127.0.0.1"));
    const std::string named = tag("interfaceWhiteList", tag("interface", "eth0"));
    const auto udp = [](const std::string& lists) {
        return transport("UDPv4", tag("interfaces", lists));
    };
    check_profiles({
        {transport("UDPv4"), ""},
        {transport("UDPv4", white), "network.interfaces=192.0.2.1,lo"},
        {transport("UDPv4", white), "", "", {}, "network: {interfaces: [lo, 192.0.2.1]}"},
        {transport("UDPv4", white, "true"), "", "set useBuiltinTransports to false"},
        {transport("UDPv4", white),
         "network.interfaces=lo",
         "LOCALHOST adds a transport",
         {"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"}},
        {transport("UDPv4"), "network.interfaces=lo", "in spite of", {"ROS_LOCALHOST_ONLY=1"}},
        {transport("UDPv4", named), "network.interfaces=eth0"},
        {transport("UDPv4", named), "", skipped("rejects a profile"), {"ROS_DISTRO=humble"}},
        {transport("UDPv4", white + tag("interfaces", listed("allowlist", "wlan0"))),
         "network.interfaces=wlan0"},
        {udp(listed("blocklist", "docker0")), "network.interfaces=lo,eth0,wlan0", "up now"},
        {udp(listed("allowlist", "wlan0") + listed("blocklist", "198.51.100.1")),
         "network.interfaces=198.51.100.129"},
        {udp(listed("allowlist", "192.0.2.1") + listed("blocklist", "eth0")),
         "",
         skipped("no interface")},
    });
}

TEST_CASE("the settings of Fast DDS that the daemon cannot follow are named") {
    const std::string no_udp = skipped("no UDP transport");
    const auto flags = [](const char* text) {
        return discovery(tag("ignoreParticipantFlags", text));
    };
    check_profiles({
        {transport("SHM"), "", no_udp},
        {transport("SHM", "", "true"), ""},
        {transport("SHM"), "network.interfaces=lo", "", {"ROS_LOCALHOST_ONLY=1"}},
        {transport("TCPv4"), "", no_udp},
        {transport("TCPv4", tag("tls", tag("password", "p")), "true"), "", skipped("without TLS")},
        {participant(tag("builtinTransports", "SHM")), "", no_udp},
        {participant(tag("builtinTransports", "udpv4")), "", skipped("no such mode")},
        {"", "", no_udp, {"FASTDDS_BUILTIN_TRANSPORTS=SHM"}},
        {"", "", skipped("TCP only over IPv4"), {"FASTDDS_BUILTIN_TRANSPORTS=LARGE_DATAv6"}},
        {"", "", "use DEFAULT", {"FASTDDS_BUILTIN_TRANSPORTS=shm"}},
        {transport("UDPv4"), "", "", {"FASTDDS_BUILTIN_TRANSPORTS=SHM"}},
        {participant(tag("userTransports", tag("transport_id", "t"))), "", skipped("has that id")},
        {transport("UDPv4", tag("TTL", "0")), "network.reach=host"},
        {transport("UDPv4", tag("netmask_filter", "ON")), "network.reach=subnet"},
        {flags("FILTER_SAME_PROCESS | FILTER_DIFFERENT_HOST"),
         "network.reach=host",
         skipped("another host")},
        {flags("FILTER_DIFFERENT_PROCESS"), "network.reach=none", skipped("ignore each other")},
        {flags("FILTER_SAME_PROCESS"), ""},
        {discovery(tag("EDP", "STATIC")), "", skipped("no static endpoint discovery")},
        {discovery(tag("simpleEDP", tag("PUBREADER_SUBWRITER", "false"))), "", "hides"},
        {participant(tag("allocation", tag("total_participants", tag("maximum", "3")))),
         "",
         "two for the daemon"},
        {participant(tag("default_external_unicast_locators", "<udpv4/>")), "", skipped("NAT")},
        {participant(tag("propertiesPolicy",
                         tag("properties", tag("property", tag("name", "dds.sec.auth.plugin"))))),
         "",
         skipped("security.keystore")},
        {builtin(tag("initialPeerList", locator("base"))), "", skipped("mean initialPeersList?")},
    });
}

TEST_CASE("only the default participant of a Fast DDS profile counts") {
    const std::string first = builtin(peers("first"));
    const std::string second = tag("builtin", peers("second"));
    const std::string other =
        "<participant profile_name='p'>" + tag("rtps", second) + "</participant>";
    const std::string domain =
        "<participant profile_name='p' "
        "is_default_profile='true'><domainId>7</domainId></participant>";
    check_profiles({
        {first + other, "network.peers=first"},
        {first + participant(second, "later"), "network.peers=second"},
        {first + participant(second), "network.peers=first"},
        {other, "", skipped("is_default_profile")},
        {other, "", "no effect on ROS 2 nodes", {"ROS_DISTRO=jazzy"}},
        {"<participant is_default_profile='true'/>", "", skipped("profile_name")},
        {"<data_writer profile_name='R&D' is_default_profile='true'/>", ""},
        {"<participant profile_name=\u201cp\u201d/>", "", skipped("curly quotes")},
        {domain, "", skipped("Set ROS_DOMAIN_ID=7")},
        {domain, "domains=7", "", {"ROS_DOMAIN_ID=7"}},
        {domain, "", "take domain 0", {"ROS_DISTRO=jazzy"}},
    });
}

TEST_CASE("the release of ROS 2 decides which files of Fast DDS count") {
    const ScratchFolder directory;
    const auto file = [&](const std::string& name, const std::string& peer) {
        return directory.write(name,
                               tag("profiles", participant(tag("builtin", peers(peer)), peer)));
    };
    const auto check = [&](const std::vector<std::string>& variables,
                           const std::string& changes,
                           const std::string& note = "") {
        check_plan({"", changes, note, variables}, directory);
    };
    const std::string old_file = "FASTRTPS_DEFAULT_PROFILES_FILE=" + file("old.xml", "old");
    const std::string new_file = "FASTDDS_DEFAULT_PROFILES_FILE=" + file("new.xml", "new");
    check({old_file, new_file}, "network.peers=old,new");
    check({old_file, new_file, "ROS_DISTRO=jazzy"}, "network.peers=old", "jazzy reads only");
    check({old_file, "ROS_DISTRO=kilted"}, "network.peers=old");
    check({old_file, new_file, "ROS_DISTRO=rolling"}, "network.peers=new", "rolling reads only");
    check({new_file, "ROS_DISTRO=lyrical"}, "network.peers=new");
    check({new_file, "RMW_IMPLEMENTATION=rmw_cyclonedds_cpp"}, "");
    check({"FASTDDS_DEFAULT_PROFILES_FILE=" + directory.write("c.xml", "<CycloneDDS/>")},
          "",
          skipped("neither dds nor profiles"));

    const std::string json =
        "FASTDDS_ENVIRONMENT_FILE=" +
        directory.write("e.json", "{\n\t\"ROS_DISCOVERY_SERVER\":\"a:11888\"\n}");
    check({json, "ROS_DISCOVERY_SERVER=b"}, "network.discovery_servers=a:11888", "later changes");
    check(
        {"FASTDDS_ENVIRONMENT_FILE=" + directory.path("c.xml")}, "", skipped("not a JSON object"));

    file("DEFAULT_FASTRTPS_PROFILES.xml", "here2");
    file("DEFAULT_FASTDDS_PROFILES.xml", "here3");
    check({old_file, "ROS_DISTRO=humble"}, "network.peers=here2", "working directory");
    check({"ROS_DISTRO=lyrical"}, "network.peers=here3", "working directory");
    check({old_file, "SKIP_DEFAULT_XML_FILE=1"}, "network.peers=old");
}

}  // namespace fastdds_profile_test
