// `durabilityctl setup`, from the environment to the bytes of the file.
#include "config/encoding.hpp"
#include "config/loader.hpp"
#include "support/fake_daemon.hpp"
#include "support/file_content.hpp"
#include "support/pseudo_terminal.hpp"
#include "support/run_tool.hpp"
#include "support/scratch_folder.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <filesystem>

#include <sys/stat.h>
#include <unistd.h>

namespace setup_test {

using namespace durability;
using namespace durability::test;
using Catch::Contains;
using Words = std::vector<std::string>;
namespace fs = std::filesystem;

Words joined(Words first, const Words& second) {
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

class Host : public ScratchFolder {
  public:
    explicit Host(const std::string& text = "") { write("d.yaml", text); }

    // The arguments of env(1). Sanitizer options and PATH stay, the caller's ROS 2 variables go.
    [[nodiscard]] static Words with(const Words& variables) {
        Words words;
        for (char** entry = environ; *entry != nullptr; ++entry) {
            const std::string text = *entry;
            if (text.starts_with("ROS") || text.starts_with("RMW") ||
                text.starts_with("CYCLONEDDS") || text.starts_with("FAST"))
                words.push_back("--unset=" + text.substr(0, text.find('=')));
        }
        return joined(words, variables);
    }
    [[nodiscard]] Words command() const {
        return {program_path("durabilityctl"),
                "setup",
                "--config",
                path("d.yaml"),
                "--socket",
                path("control.sock")};
    }
    [[nodiscard]] Ran run(const Words& variables, const Words& options = {"--yes"}) const {
        Process process({"env", joined(with(variables), joined(command(), options)), {}});
        const auto ended = process.wait(patience);
        return {ended ? ended->status : -1, process.output()};
    }
    // Succeeds, and a second run changes nothing. Returns the first output as one line.
    std::string set_up(const Words& variables) const {
        const Ran first = run(variables);
        INFO(first.output);
        CHECK(first.status == 0);
        const std::string written = text();
        CHECK_THAT(run(variables).output, Contains("Nothing to change"));
        CHECK(text() == written);
        std::string line = first.output;
        std::ranges::replace(line, '\n', ' ');
        return line;
    }
    // Fails because of a setting that it skips, also in a second run. Returns as set_up() does.
    std::string set_up_partly(const Words& variables) const {
        Ran first = run(variables);
        for (const Ran& ran : {first, run(variables)}) {
            CHECK(ran.status == 78);
            CHECK_THAT(ran.output,
                       Contains("does not follow 1 setting") && !Contains("Nothing to change"));
        }
        std::ranges::replace(first.output, '\n', ' ');
        return first.output;
    }
    [[nodiscard]] std::string text() const { return content_of(path("d.yaml")); }
};

std::string edited(const std::string& before, const Words& variables) {
    const Host host(before);
    host.set_up(variables);
    return host.text();
}

TEST_CASE("setup reads the variables as ROS 2 and Fast DDS do") {
    const auto servers = [](const std::string& list) {
        return "network:\n  discovery_servers: [" + list + "]\n";
    };
    const std::string loopback = "network:\n  interfaces: [\"lo\"]\n";
    const std::string peer = "network:\n  peers: [\"base\"]\n";
    struct Case {
        Words variables;
        std::string file;
        std::string note{};
    };
    const std::vector<Case> cases{
        {{"ROS_DISTRO=jazzy", "ROS_AUTOMATIC_DISCOVERY_RANGE=SUBNET", "ROS_DOMAIN_ID="}, ""},
        {{"ROS_DOMAIN_ID=0", "ROS_LOCALHOST_ONLY=0"}, ""},
        {{"ROS_DOMAIN_ID=232"}, "domains: [232]\n"},
        {{"ROS_DOMAIN_ID=010"}, "domains: [8]\n", "reads ROS_DOMAIN_ID '010' as 8"},
        {{"ROS_LOCALHOST_ONLY=1", "ROS_STATIC_PEERS=base"},
         loopback,
         "ROS_STATIC_PEERS is ignored"},
        {{"ROS_LOCALHOST_ONLY=true"}, "", "only the value 1"},
        {{"ROS_LOCALHOST_ONLY=1", "ROS_DISTRO=kilted"}, "", "kilted does not read it"},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"}, loopback},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=subnet"}, loopback, "as LOCALHOST"},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST", "ROS_STATIC_PEERS=base"}, peer},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST", "ROS_STATIC_PEERS=base", "ROS_DISTRO=humble"},
         "",
         "humble does not read it"},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=OFF", "ROS_STATIC_PEERS=base"}, "", "do not discover"},
        {{"ROS_AUTOMATIC_DISCOVERY_RANGE=SYSTEM_DEFAULT", "ROS_STATIC_PEERS=base"},
         "",
         "is ignored"},
        {{"ROS_STATIC_PEERS=base;;base;"}, peer},
        {{"ROS_DISCOVERY_SERVER=;;192.0.2.3:11888;robot;"},
         servers(R"("192.0.2.3:11888", "robot:11811")")},
        {{"ROS_DISCOVERY_SERVER=UDPv4:[192.0.2.3]:14520;UDPv4:[robot]"},
         servers(R"("192.0.2.3:14520", "robot:11811")")},
        {{"ROS_DISCOVERY_SERVER=0.0.0.0;robot:0;robot:2"},
         servers(R"("127.0.0.1:11811", "robot:7402", "robot:7902")")},
        {{"ROS_DISCOVERY_SERVER=TCPv4:[192.0.2.3]:42100;robot"},
         servers(R"("robot:11811")"),
         "over TCP"},
        {{"ROS_DISCOVERY_SERVER=robot", "ROS_STATIC_PEERS=base"},
         servers(R"("robot:11811")"),
         "ROS_STATIC_PEERS is ignored"},
        {{"ROS_DISCOVERY_SERVER=robot", "RMW_IMPLEMENTATION=rmw_cyclonedds_cpp"},
         "",
         "only Fast DDS"},
        {{"ROS2_EASY_MODE=192.0.2.3", "ROS_DISCOVERY_SERVER=robot", "ROS_DOMAIN_ID=3"},
         "domains: [3]\n" + servers(R"("127.0.0.1:8152")"),
         "ROS2_EASY_MODE takes precedence"},
        {{"ROS2_EASY_MODE=robot", "ROS_DISCOVERY_SERVER=robot"},
         servers(R"("robot:11811")"),
         "ROS2_EASY_MODE is ignored"},
    };
    for (const Case& one : cases) {
        CAPTURE(one.variables);
        const Host host;
        CHECK_THAT(host.set_up(one.variables), Contains(one.note));
        CHECK(host.text() == one.file);
    }
}

TEST_CASE("setup turns IPv6 on and takes the peers from the vendors' profiles") {
    const ScratchFolder files;
    files.write("cyclone.xml", R"(<?xml version="1.0"?><CycloneDDS>
        <Domain Id="any"><General><Transport>udp6</Transport></General><Discovery><Peers>
          <Peer address="laptop"/><!-- <Peer address="old"/> --><Peer Address="[fc94::2]:7410"/>
        </Peers></Discovery></Domain>
        <Domain Id="7"><Discovery><Peers><Peer address="other"/></Peers></Discovery></Domain>
        </CycloneDDS>)");
    files.write("fast.xml", R"(<dds><profiles><transport_descriptors><transport_descriptor>
        <transport_id>vpn</transport_id><type>UDPv6</type>
        </transport_descriptor></transport_descriptors>
        <participant profile_name="node" is_default_profile="true"><rtps>
          <userTransports><transport_id>vpn</transport_id></userTransports>
          <builtin><initialPeersList>
            <locator><udpv6><address>fc94::3</address><port>7412</port></udpv6></locator>
            <locator><udpv6><address>ff1e::ffff:efff:1</address></udpv6></locator>
            <locator><udpv6><address>fc94:::4</address></udpv6></locator>
          </initialPeersList></builtin></rtps></participant></profiles></dds>)");
    files.write("broken.xml", "<profiles>");
    const std::string cyclone = "CYCLONEDDS_URI=file://" + files.path("cyclone.xml");
    struct Case {
        Words variables;
        bool ipv6;
        Words peers{};
        std::string note{};
        Words servers{};
        bool skips{false};
    };
    const std::vector<Case> cases{
        {{cyclone}, true, {"laptop", "[fc94::2]:7410"}, "network.ipv6: true  (was false)"},
        {{cyclone + ",<General><Transport>udp</></>"}, false, {"laptop"}},
        {{cyclone, "RMW_IMPLEMENTATION=rmw_fastrtps_cpp"}, false},
        {{"CYCLONEDDS_URI=<General><Transport>udp6</></>,<Discovery><Peers><Peer address='a'/>"},
         true,
         {"a"}},
        {{"CYCLONEDDS_URI=" + files.path("missing.xml")},
         false,
         {},
         "CYCLONEDDS_URI is ignored",
         {},
         true},
        {{"CYCLONEDDS_URI=</><"}, false, {}, "CYCLONEDDS_URI is ignored", {}, true},
        {{"FASTRTPS_DEFAULT_PROFILES_FILE=" + files.path("fast.xml")},
         true,
         {"[fc94::3]:7412"},
         "'fc94:::4' in",
         {},
         true},
        {{"FASTDDS_DEFAULT_PROFILES_FILE=" + files.path("broken.xml")},
         false,
         {},
         "is ignored: line 1",
         {},
         true},
        {{"FASTDDS_BUILTIN_TRANSPORTS=UDPv6"}, true},
        {{"ROS_STATIC_PEERS=2001:db8::7"}, true, {"2001:db8::7"}},
        {{"ROS_DISCOVERY_SERVER=UDPv6:[::]:11888;fc94::1:0"},
         true,
         {},
         "",
         {"[::1]:11888", "[fc94::1:0]:11811"}},
    };
    for (const Case& one : cases) {
        CAPTURE(one.variables);
        const Host host;
        CHECK_THAT(one.skips ? host.set_up_partly(one.variables) : host.set_up(one.variables),
                   Contains(one.note));
        const Config::Network network =
            config::load_text("d.yaml", host.text()).value().config.network;
        CHECK(network.ipv6 == one.ipv6);
        CHECK(network.peers == one.peers);
        CHECK(network.discovery_servers == one.servers);
    }
}

constexpr const char* unicast_profile =
    "CYCLONEDDS_URI=<General><AllowMulticast>false</><Interfaces><NetworkInterface "
    "name='eth7'/></></>"
    "<Discovery><ParticipantIndex>auto</><Ports><Base>9000</></><Peers><Peer "
    "address='${BASE}'/></></>";

TEST_CASE("setup writes what it can take from a profile, and fails while a setting is left") {
    const Host host;
    const Words variables{unicast_profile + std::string("<Discovery><Tag>fleet"), "BASE=base"};
    CHECK(host.run(variables, {"--dry-run"}).status == 78);
    CHECK(host.text().empty());
    CHECK_THAT(host.set_up_partly(variables), Contains("domain tag 'fleet'"));
    const Config::Network network = config::load_text("d.yaml", host.text()).value().config.network;
    CHECK(network.interfaces == Words{"eth7"});
    CHECK(network.peers == Words{"base"});
    CHECK(network.port_base == 9'000);
    CHECK_FALSE(network.multicast);

    host.write("d.yaml", host.text() + "access: [{ domain: 0, tag: \"fleet\" }]\n");
    CHECK_THAT(host.set_up(variables), Contains("Nothing to change"));
}

TEST_CASE("setup refuses an unusable value and leaves the file alone") {
    const Host host("domains: [3]\n");
    const std::vector<std::pair<std::string, std::string>> cases{
        {"ROS_DOMAIN_ID=233", "not a number from 0 to 232"},
        {"ROS_DOMAIN_ID=-1", "not a number from 0 to 232"},
        {"ROS_DOMAIN_ID=seven", "not a number from 0 to 232"},
        {"ROS_STATIC_PEERS=192.0.2.300", "is not an IPv4 address"},
        {"ROS_STATIC_PEERS=a,b", "semicolons"},
        {"ROS_STATIC_PEERS=a\"]\nstore: {sync: none}", "is not an IPv4 address or host name"},
        {"ROS_DISCOVERY_SERVER=$(true)\x1b[2J", "is not an IPv4 address or host name"},
        {"ROS_DISCOVERY_SERVER=robot:70000", "no port"},
        {"ROS_DISCOVERY_SERVER=robot:300", "neither a port nor a domain"},
        {"ROS_DISCOVERY_SERVER=;", "names no server"},
        {"ROS_DISCOVERY_SERVER=TCPv4:[192.0.2.3]:42100", "over TCP is not supported"},
        {"ROS_DISCOVERY_SERVER=UDPv6:[:::1]:11811", "'[:::1]:11811' is not an IPv6 address"}};
    for (const auto& [variable, message] : cases) {
        CAPTURE(variable);
        const Ran ran = host.run({variable});
        CHECK(ran.status == 78);
        CHECK_THAT(ran.output, Contains(message) && !Contains("\x1b"));
        CHECK(host.text() == "domains: [3]\n");
    }
}

TEST_CASE("setup changes only the values, in any YAML style") {
    const Words domain{"ROS_DOMAIN_ID=7"};
    CHECK(edited("domains: [ 3 ] # ours", domain) == "domains: [ 7 ] # ours");
    CHECK(edited("Domains : '3'  # ours\n", domain) == "Domains : [7]  # ours\n");
    CHECK(edited("domains:\n- 1 # a\n- 2 # b\n# end\n", domain) ==
          "domains:\n- 1 # a\n- 2 # b\n- 7\n# end\n");
    CHECK(edited("shutdown: stay # x", domain) == "shutdown: stay # x\ndomains: [7]\n");
    CHECK(edited("---\n  shutdown: stay\n...\n", domain) ==
          "---\n  shutdown: stay\n  domains: [7]\n...\n");
    CHECK(edited("replay: { priority: &d 3 }\ndomains: *d\n", domain) ==
          "replay: { priority: &d 3 }\ndomains: [7]\n");
    CHECK(edited("log:\n#domains: [0]\n  level: info\n", domain) ==
          "log:\n#domains: [0]\n  level: info\ndomains: [7]\n");

    const Words peer{"ROS_STATIC_PEERS=b"};
    CHECK(edited("network: # n\n    multicast: no\n", peer) ==
          "network: # n\n    peers: [\"b\"]\n    multicast: no\n");
    CHECK(edited("network:\n#  peers: []\nshutdown: stay\n", peer) ==
          "network:\n  peers: [\"b\"]\n#  peers: []\nshutdown: stay\n");
    CHECK(edited("network: ~\n", peer) == "network: { peers: [\"b\"] }\n");
    CHECK(edited("network: {}\n", peer) == "network: { peers: [\"b\"] }\n");
    CHECK(edited("network: { multicast: no }\n", peer) ==
          "network: { peers: [\"b\"], multicast: no }\n");
    CHECK(edited("network: { peers: [] }\n", peer) == "network: { peers: [\"b\"] }\n");
    CHECK(edited("network: { peers: a }\n", peer) == "network: { peers: [\"a\", \"b\"] }\n");
    CHECK(edited("network:\n  peers: # none\n", peer) == "network:\n  peers: [\"b\"] # none\n");
    CHECK(edited("network:\n  peers: [\n    a, # ]\n  ]\n", peer) ==
          "network:\n  peers: [\n    a, \"b\", # ]\n  ]\n");
    CHECK(edited("network.peers: [a]\n", peer) == "network.peers: [a, \"b\"]\n");
    CHECK(edited("x-n: &n { multicast: no }\nnetwork: *n\n", peer) ==
          "x-n: &n { multicast: no }\nnetwork: { <<: *n , peers: [\"b\"] }\n");
    CHECK(edited(R"({"shutdown": "stay"})", peer) ==
          R"({ "network": { "peers": ["b"] },"shutdown": "stay"})");

    const Words server{"ROS_DISCOVERY_SERVER=s"};
    CHECK(edited("network: { discovery_servers: s }\n", server) ==
          "network: { discovery_servers: s }\n");
    CHECK(edited("network: { discovery_servers: [a,'b',c] }\n", server) ==
          "network: { discovery_servers: [\"s:11811\",] }\n");
    CHECK(edited("network:\n  discovery_servers:\n    - a\n    - b # old\n    - c\n", server) ==
          "network:\n  discovery_servers:\n    - \"s:11811\"\n    # old\n");
}

TEST_CASE("setup keeps line ends and encoding") {
    const Words variables{"ROS_DOMAIN_ID=7", "ROS_STATIC_PEERS=b"};
    const std::string end = GENERATE("\n", "\r\n", "\r");
    const std::string mark = GENERATE("", "\xef\xbb\xbf", "\xff\xfe", "\xfe\xff");
    const std::string comment = " # gr\u00f6\u00dfe \U0001f916" + end;
    const std::string after =
        "domains: [7]" + comment + "network:" + end + "  peers: [\"b\"]" + end;
    const std::string bytes =
        edited(config::encode_text({"domains: 3" + comment, mark}), variables);
    CHECK(config::decode_text(bytes).utf8 == after);
    CHECK(config::decode_text(bytes).byte_order_mark == mark);
}

TEST_CASE("setup writes below the examples of the packaged file") {
    const std::string packaged = content_of(source_path("config/durabilityd.yaml"));
    std::string text = edited(packaged, {"ROS_DOMAIN_ID=7", "ROS_DISCOVERY_SERVER=robot"});
    for (const auto& [example, added] :
         {std::pair<std::string, std::string>{"#domains: [0]\n", "domains: [7]\n"},
          {"#network:\n", "network:\n  discovery_servers: [\"robot:11811\"]\n"}}) {
        REQUIRE_THAT(text, Contains(example + added));
        text.erase(text.find(example + added) + example.size(), added.size());
    }
    CHECK(text == packaged);
}

TEST_CASE("setup keeps the settings that the environment does not contradict") {
    const std::string text = "domains: [7]\nnetwork: { discovery_servers: [robot] }\n";
    const Host host(text);
    CHECK_THAT(host.set_up({"ROS_DISTRO=jazzy", "ROS_AUTOMATIC_DISCOVERY_RANGE=LOCALHOST"}),
               Contains("set ROS_DOMAIN_ID=0") && Contains("Remove network.discovery_servers") &&
                   Contains("network.interfaces stays"));
    CHECK(host.text() == text);

    const std::string confined = "network: { interfaces: [lo] }\n";
    CHECK(edited(confined, {"ROS_AUTOMATIC_DISCOVERY_RANGE=SUBNET"}) == confined);
    CHECK(edited(confined, {"ROS_STATIC_PEERS=b"}) ==
          "network: { peers: [\"b\"], interfaces: [] }\n");
}

TEST_CASE("setup writes no file that the daemon would refuse, and changes no other option") {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"domains: [1, 7]\n", "needs a single domain"},
        {"domains: [1]\naccess: [{ domain: 1 }]\n", "domain 1 is not served"},
        {"domains: [&d 1]\nreplay: { priority: *d }\n", "shared anchor"},
        {"domian: 1\n", "d.yaml:1:1: error"}};
    for (const auto& [text, message] : cases) {
        const Host host(text);
        const Ran ran = host.run({"ROS_DOMAIN_ID=7", "ROS_DISCOVERY_SERVER=robot"});
        CHECK(ran.status == 78);
        CHECK_THAT(ran.output, Contains(message));
        CHECK(host.text() == text);
    }
}

TEST_CASE("setup writes only after a confirmation") {
    const Host host;
    const Words variables{"ROS_DOMAIN_ID=7"};
    const Ran shown = host.run(variables, {});
    CHECK(shown.status == 0);
    CHECK_THAT(shown.output, Contains("domains: [7]  (was [0])") && Contains("add --yes"));
    CHECK_THAT(host.run(variables, {"--yes", "--dry-run"}).output, Contains("Nothing was written"));
    CHECK(host.text().empty());

    TerminalProcess terminal(
        "/usr/bin/env", joined(Host::with(variables), host.command()), {}, 200, 24);
    REQUIRE(terminal.wait_for("[y/N]", patience));
    SECTION("no") {
        terminal.type("\n");
        CHECK(terminal.wait(patience) == 0);
        CHECK(host.text().empty());
    }
    SECTION("yes") {
        terminal.type("y\n");
        CHECK(terminal.wait_for("sudo systemctl restart durabilityd", patience));
        CHECK(terminal.wait(patience) == 0);
        CHECK(host.text() == "domains: [7]\n");
    }
    SECTION("yes, after somebody else has edited the file") {
        host.write("d.yaml", "shutdown: goodbye\n");
        terminal.type("y\n");
        CHECK(terminal.wait(patience) == 74);
        CHECK(host.text() == "shutdown: goodbye\n");
    }
}

TEST_CASE("setup finds the variables that sudo has removed") {
    const Host host;
    // Like sudo, this script stays the parent of a command that has a cleaned environment.
    const std::string sudo = host.write(
        "sudo",
        "#!/bin/sh\nunset ROS_DISTRO ROS_DOMAIN_ID ROS_STATIC_PEERS BASE\nenv \"$@\"\nexit $?\n");
    fs::permissions(sudo, fs::perms::owner_all);
    const Words shell{"ROS_DISTRO=jazzy", "ROS_DOMAIN_ID=7", "ROS_STATIC_PEERS=base"};
    const std::string peers = "network:\n  peers: [\"base\"]\n";

    SECTION("also through a root shell") {
        const Ran ran = host.run(joined(shell, {sudo, "sh", "-c", "\"$@\"; exit $?", "sh"}));
        CHECK_THAT(ran.output, Contains("From the environment of sudo, process "));
        CHECK(host.text() == "domains: [7]\n" + peers);
    }
    SECTION("a variable on the command line of sudo takes precedence") {
        CHECK_THAT(host.run(joined(shell, {sudo, "ROS_DOMAIN_ID=9"})).output,
                   Contains("From the environment:\n  ROS_DOMAIN_ID=9\n"));
        CHECK(host.text() == "domains: [9]\n" + peers);
    }
    SECTION("also those to which a profile refers, which it does not print") {
        const Ran ran = host.run(
            {"CYCLONEDDS_URI=<Discovery><Peers><Peer address='${BASE}'/>", "BASE=base", sudo});
        CHECK_THAT(ran.output, !Contains("BASE="));
        CHECK(host.text() == peers);
    }
    SECTION("a sourced environment is not mixed with that of sudo") {
        CHECK(host.run(joined(shell, {sudo, "ROS_DISTRO=jazzy", "ROS_DOMAIN_ID=9"})).status == 0);
        CHECK(host.text() == "domains: [9]\n");
    }
    SECTION("another program's environment is not read") {
        fs::rename(sudo, host.path("launcher"));
        const Ran ran = host.run(joined(shell, {host.path("launcher")}));
        CHECK(ran.status == 69);
        CHECK_THAT(ran.output, Contains("no ROS 2 variable is set"));
        CHECK(host.text().empty());
    }
}

TEST_CASE("setup follows a link, keeps the mode, and creates a missing file") {
    const Host host;
    fs::remove(host.path("d.yaml"));
    host.set_up({"ROS_DOMAIN_ID=3"});
    CHECK(fs::status(host.path("d.yaml")).permissions() == fs::perms{0644});

    fs::rename(host.path("d.yaml"), host.path("real.yaml"));
    fs::create_symlink("real.yaml", host.path("d.yaml"));
    fs::permissions(host.path("real.yaml"), fs::perms{0640});
    host.set_up({"ROS_DOMAIN_ID=7"});
    CHECK(content_of(host.path("real.yaml")) == "domains: [7]\n");
    CHECK(fs::status(host.path("real.yaml")).permissions() == fs::perms{0640});
    CHECK(std::distance(fs::directory_iterator(host.path()), {}) == 2);
}

TEST_CASE("setup keeps the owner of the file") {
    if (!can_switch_user()) return skip_test("only root can give a file to another user");
    const Host host;
    REQUIRE(::chown(host.path("d.yaml").c_str(), 4'711, 4'712) == 0);
    host.set_up({"ROS_DOMAIN_ID=7"});
    struct stat file {};
    REQUIRE(::stat(host.path("d.yaml").c_str(), &file) == 0);
    CHECK(file.st_uid == 4'711);
    CHECK(file.st_gid == 4'712);
    CHECK(host.text() == "domains: [7]\n");
}

TEST_CASE("setup says when the daemon's command line overrides the file") {
    const Host host;
    const FakeDaemon daemon(
        [](const control::Request& request) {
            ServiceStatus status;
            status.domains_origin = config::command_line;
            return control::encode_reply(control::encode_data(request.command, status));
        },
        host.path("control.sock"));
    CHECK_THAT(host.set_up({"ROS_DOMAIN_ID=7"}), Contains("has --domain on its command line"));
}

TEST_CASE("the daemon takes the same variables with --ros-env, and only then") {
    const Host host("domains: [3]\n");
    const auto check = [&](const Words& variables, const Words& flags) {
        const Words command{
            program_path("durabilityd"), "--check-config", "-c", host.path("d.yaml")};
        Process process({"env", joined(Host::with(variables), joined(command, flags)), {}});
        const auto ended = process.wait(patience);
        return Ran{ended ? ended->status : -1, process.output()};
    };
    const Words variables{"ROS_DOMAIN_ID=7", "ROS_STATIC_PEERS=192.0.2.8", "ROS_DISCOVERY_SERVER="};
    CHECK_THAT(check(variables, {}).output, Contains("domains: [3]") && !Contains("192.0.2.8"));
    CHECK_THAT(check(variables, {"--ros-env"}).output,
               Contains("domains: [7]") && Contains("192.0.2.8") && Contains("ROS 2 environment"));
    CHECK_THAT(check(variables, {"--ros-env", "-d9", "--peer=192.0.2.9"}).output,
               Contains("domains: [9]") && Contains("192.0.2.8") && Contains("192.0.2.9"));
    const Words profile{unicast_profile + std::string("<General><Transport>tcp"), "BASE=192.0.2.8"};
    const Ran warned = check(profile, {"--ros-env"});
    CHECK(warned.status == 0);
    CHECK_THAT(warned.output,
               Contains("interfaces: [eth7]") && Contains("multicast: false") &&
                   Contains("port_base: 9000") && Contains("192.0.2.8") &&
                   Contains("Transport 'tcp' in CYCLONEDDS_URI is not taken over"));
    CHECK_THAT(check(profile, {"--ros-env", "--interface=lo"}).output,
               Contains("interfaces: [lo]"));
    const Ran refused = check({"ROS_DOMAIN_ID=seven"}, {"--ros-env"});
    CHECK(refused.status == 78);
    CHECK_THAT(refused.output, Contains("ROS_DOMAIN_ID: 'seven'"));
}

}  // namespace setup_test
