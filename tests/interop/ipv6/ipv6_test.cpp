// The daemon between stock nodes that use UDP over IPv6. The robot is 2001:db8::1, the other host
// 2001:db8::2.
#include "interop/no_harm/scenario.hpp"
#include "profile.hpp"

#include "support/keystore.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::no_harm::ipv6_test {
namespace {

constexpr const char* ipv6_on = "network: { ipv6: true }\n";
constexpr const char* keep_map = "  - {topic: /map, storage: disk}\n";
constexpr auto quiet_time = 2s;

// Runs the script on both hosts, with the host's number in $n.
void on_both(const Site& site, const std::string& script) {
    site.robot.shell("n=1; " + script);
    site.remote.shell("n=2; " + script);
}

void use_both_families(const Site& site) {
    on_both(site,
            "ip -6 address flush dev eth0; ip address add fe80::$n/64 dev eth0 nodad;"
            "ip address add 2001:db8::$n/64 dev eth0 nodad");
}

void use_ipv6_alone(const Site& site) {
    use_both_families(site);
    on_both(site, "ip -4 address flush dev eth0");
}

std::string large_map() {
    std::string map(200'000, 'm');
    return map;
}

// The lease is too long to be what reveals the crash.
void publish_and_crash(Host& host, Vendor vendor, Words options, const std::string& map) {
    options.emplace_back("lease=300000");
    Node server(host, vendor, "map_server", options);
    server.latch_acknowledged("/map", map);
    await([&] { return kept_samples(host.world(), "/map") > 0; }, "the map is stored");
    server.end(Fate::killed);
}

struct Reader {
    const Host& host;
    Words options;
    bool is_served{true};
};

void expect_map(Vendor vendor, const std::vector<Reader>& readers, const std::string& map) {
    std::vector<Node> nodes;
    nodes.reserve(readers.size());
    for (const Reader& reader : readers)
        nodes
            .emplace_back(reader.host, vendor, fmt::format("late_{}", nodes.size()), reader.options)
            .subscribe("/map");
    for (std::size_t i = 0; i < nodes.size(); ++i)
        await([&] { return !readers[i].is_served || nodes[i].has("/map", map); },
              fmt::format("reader {} gets the map", i));
    watch(quiet_time);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        const std::size_t count = nodes[i].received("/map").size();
        const std::size_t due = readers[i].is_served ? 1 : 0;
        expect(count == due, fmt::format("reader {} gets {} maps, not {}", i, due, count));
        nodes[i].end(Fate::ended);
    }
}

void expect_cover_on_both_hosts(Site& site, Vendor vendor, const Words& options) {
    publish_and_crash(site.robot, vendor, options, large_map());
    expect_map(vendor, {{site.robot, options}, {site.remote, options}}, large_map());
}

void await_event(Host& host, const std::string& text, std::size_t from = 0) {
    expect(host.world().daemon().wait_line(text, longest_wait, from).has_value(),
           "the daemon logs " + text);
}

TEST_CASE("a crashed publisher's map is served once on an IPv6 LAN", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_ipv6_alone(site);
        site.robot.start_daemon("", ipv6_on);
        expect_cover_on_both_hosts(site, vendor, ipv6_options(site.robot, vendor));
    });
}

TEST_CASE("a crashed publisher's map is served once with link-local addresses only", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_ipv6_alone(site);
        on_both(site, "ip -6 address flush dev eth0 scope global");
        site.robot.start_daemon("", ipv6_on);
        expect_cover_on_both_hosts(site, vendor, ipv6_options(site.robot, vendor));
    });
}

TEST_CASE("a crashed publisher's map is served once on a VPN that comes up late", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        on_both(site, "ip address flush dev eth0; ip link set eth0 multicast off mtu 1350");
        const std::string hosts = site.robot.world().directory() / "hosts";
        site.robot.shell(
            fmt::format("echo fc94::2 laptop > '{0}'; mount --bind '{0}' /etc/hosts", hosts));
        site.robot.start_daemon("", "network: { ipv6: true, peers: [laptop] }\n");
        on_both(site, "ip address add fc94::$n/16 dev eth0 nodad");
        await_event(site.robot, "eth0 fc94::1");
        expect_cover_on_both_hosts(
            site, vendor, ipv6_options(site.robot, vendor, {.peers = {"fc94::1", "fc94::2"}}));
    });
}

TEST_CASE("a link-local peer is found by unicast and is remembered across a restart", "[ipv6]") {
    run_once([](Site& site) {
        use_ipv6_alone(site);
        on_both(site, "ip -6 address flush dev eth0 scope global");
        Node node(
            site.remote, Vendor::fastdds, "mapper", ipv6_options(site.remote, Vendor::fastdds));
        site.robot.start_daemon(
            requested, "network: { ipv6: true, multicast: false, peers: ['fe80::2%eth0'] }\n");
        node.latch_acknowledged("/map", "before");
        site.robot.world().stop_daemon();
        site.robot.start_daemon(requested, "network: { ipv6: true, multicast: false }\n");
        node.publish("/map", "after");
        site.robot.await_stored("/map", "after");
        expect(site.robot.log().find("IdentityReplaced") == std::string::npos,
               "the identity stays");
    });
}

TEST_CASE("a node on the IPv6 loopback stays confined", "[ipv6][H3]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_both_families(site);
        site.robot.start_daemon(requested, ipv6_on);
        const Words confined =
            ipv6_options(site.robot, vendor, {.address = "::1", .peers = {"::1"}});
        publish_and_crash(site.robot, vendor, confined, "floor");
        expect_map(vendor,
                   {{site.robot, confined},
                    {site.remote, ipv6_options(site.remote, vendor), false},
                    {site.remote, {}, false}},
                   "floor");
    });
}

TEST_CASE("a node with both families is recorded and served once", "[ipv6]") {
    run_once([](Site& site) {
        use_both_families(site);
        site.robot.start_daemon("", ipv6_on);
        const Words both = ipv6_options(site.robot, Vendor::fastdds, {.with_ipv4 = true});
        expect_cover_on_both_hosts(site, Vendor::fastdds, both);
        expect(kept_samples(site.robot.world(), "/map") == 1, "one sample is stored");
        expect_map(Vendor::cyclone,
                   {{site.remote, {}}, {site.remote, ipv6_options(site.remote, Vendor::cyclone)}},
                   large_map());
    });
}

TEST_CASE("crash cover passes nothing between the families, also after a restart", "[ipv6][H3]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_both_families(site);
        site.robot.start_daemon("", ipv6_on);
        // Each vendor's run tests one direction.
        Words same = ipv6_options(site.robot, vendor);
        Words other;
        if (vendor == Vendor::fastdds) same.swap(other);
        publish_and_crash(site.robot, vendor, same, "floor");
        site.robot.world().stop_daemon();
        site.robot.world().start_daemon();
        expect_map(vendor,
                   {{site.robot, other, false}, {site.remote, other, false}, {site.remote, same}},
                   "floor");
    });
}

TEST_CASE("a kept map survives the move to IPv6 and is replaced there", "[ipv6][maps]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_both_families(site);
        site.robot.start_daemon(keep_map);
        latch_and_end(site.robot, {site.robot, vendor, "mapper"}, "/map", "old", Fate::ended);
        site.robot.world().stop_daemon();
        site.robot.start_daemon(keep_map, ipv6_on);
        const Words options = ipv6_options(site.robot, vendor);
        expect_map(vendor, {{site.robot, options}, {site.remote, options}}, "old");
        latch_and_end(
            site.robot, {site.robot, vendor, "mapper", options}, "/map", "new", Fate::ended);
        expect_map(vendor, {{site.remote, options}}, "new");
    });
}

TEST_CASE("a restarted node on a host with several addresses replaces its transforms",
          "[ipv6][H6]") {
    run_once([](Site& site) {
        use_ipv6_alone(site);
        site.robot.start_daemon(requested, ipv6_on);
        const Words options = ipv6_options(site.robot, Vendor::fastdds);
        for (const std::string run : {"1", "2"}) {
            site.remote.shell(fmt::format("ip address add 2001:db8::{}:2/64 dev eth0 nodad", run));
            latch_and_end(site.robot,
                          {site.remote, Vendor::fastdds, "mounts", options},
                          "/tf_static",
                          fmt::format("camera{}=1", run),
                          Fate::ended);
            site.robot.await_live_writers("/tf_static", 0);
        }
        Node late(site.robot, Vendor::fastdds, "late", options);
        late.subscribe("/tf_static");
        late.await_value("/tf_static", "camera2=1");
        watch(quiet_time);
        late.expect_received("/tf_static", {"camera2=1"});
    });
}

TEST_CASE("the access list holds over IPv6", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_both_families(site);
        const auto with_access = [](const char* lists) {
            return fmt::format("{}access: [{{ {} }}]\n", ipv6_on, lists);
        };
        const Words options = ipv6_options(site.robot, vendor);
        site.robot.start_daemon(requested, with_access("allow: [192.0.2.0/24]"));
        publish_and_crash(site.robot, vendor, options, "floor");
        Node refused(site.remote, vendor, "refused", options);
        refused.subscribe("/map");
        await_event(site.robot, "not in access[].allow");
        site.robot.world().configure(requested, with_access("deny: ['2001:db8::2']"));
        run_tool(site.robot.world(), {"reload"});
        watch();
        refused.expect_received("/map", {});
        site.robot.world().configure(requested, with_access("allow: ['2001:db8::/64']"));
        run_tool(site.robot.world(), {"reload"});
        refused.await_value("/map", "floor");
    });
}

TEST_CASE("DDS Security holds over IPv6", "[ipv6]") {
    test::Keystore keystore;
    keystore.add("/durabilityd");
    keystore.add("/talker");
    for_each_vendor([&](Site& site, Vendor vendor) {
        use_both_families(site);
        site.robot.start_daemon(
            requested, fmt::format("{}security: {{ keystore: {} }}\n", ipv6_on, keystore.path()));
        const Words secured =
            ipv6_options(site.robot, vendor, {.enclave = keystore.folder("/talker")});
        publish_and_crash(site.robot, vendor, secured, "floor");
        expect_map(vendor,
                   {{site.remote, ipv6_options(site.remote, vendor), false},
                    {site.robot, secured},
                    {site.remote, secured}},
                   "floor");
    });
}

TEST_CASE("a discovery server at an IPv6 address has its clients recorded and served", "[ipv6]") {
    const std::string program = "/usr/bin/fast-discovery-server";
    if (!std::filesystem::exists(program)) return test::skip_test(program + " is not installed");
    run_once([&](Site& site) {
        use_ipv6_alone(site);
        const auto server =
            site.remote.launch({program, "-i", "0", "-l", "2001:db8::2", "-p", "11811"});
        expect(server->wait_line("Server is running", longest_wait).has_value(), "the server runs");
        site.robot.start_daemon(
            "", "network: { ipv6: true, discovery_servers: ['[2001:db8::2]:11811'] }\n");
        await_event(site.robot, "event=DiscoveryServerFound");
        Words client = ipv6_options(site.robot, Vendor::fastdds);
        client.emplace_back("ROS_DISCOVERY_SERVER=[2001:db8::2]:11811");
        expect_cover_on_both_hosts(site, Vendor::fastdds, client);
    });
}

TEST_CASE("two daemons meet over IPv6, and one of them serves", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        // In one run the daemons also hear each other over IPv4.
        (vendor == Vendor::cyclone ? use_ipv6_alone : use_both_families)(site);
        const Words options = ipv6_options(site.robot, vendor);
        site.robot.start_daemon(requested, ipv6_on);
        site.remote.start_daemon(requested, ipv6_on);
        Node mapper(site.robot, vendor, "mapper", options);
        mapper.latch("/map", "floor");
        for (Host* host : {&site.robot, &site.remote}) {
            await_event(*host, "event=PeerServiceFound");
            host->await_stored("/map", "floor");
        }
        mapper.end(Fate::ended);
        expect_map(vendor, {{site.robot, options}, {site.remote, options}}, "floor");
    });
}

TEST_CASE("an expiring address is not announced and its end keeps the identity", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_ipv6_alone(site);
        site.robot.start_daemon(requested, ipv6_on);
        site.robot.shell(
            "cd /proc/sys/net/ipv6/conf/eth0; echo 2 > use_tempaddr; echo 0 > accept_dad;"
            "ip address add 2001:db8::dead/64 dev eth0 nodad preferred_lft 0;"
            "ip address change 2001:db8::1/64 dev eth0 nodad mngtmpaddr;"
            "ip address show dev eth0 | grep temporary");
        Node node(site.remote, vendor, "mapper", ipv6_options(site.remote, vendor));
        node.latch_acknowledged("/map", "before");
        site.robot.shell(
            "ip -6 address flush dev eth0 temporary; ip -6 address flush dev eth0 deprecated;"
            "ip address add 2001:db8:1::1/64 dev eth0 nodad");
        await_event(site.robot, "eth0 2001:db8::1, eth0 2001:db8:1::1, lo ::1");
        node.publish("/map", "after");
        site.robot.await_stored("/map", "after");
        const std::string log = site.robot.world().daemon().output();
        expect(log.find("=NetworkChanged") == log.rfind("=NetworkChanged"),
               "only the lasting address is a change");
        expect(log.find("IdentityReplaced") == std::string::npos, "the identity stays");
    });
}

TEST_CASE("with the option off an idle daemon beside IPv6 nodes names it", "[ipv6]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        use_both_families(site);
        const Node node(site.robot, vendor, "mapper", ipv6_options(site.robot, vendor));
        site.robot.start_daemon();
        site.robot.await_output({"status"}, "set network.ipv6: true");
        await_event(site.robot, "set network.ipv6: true");
    });
}

TEST_CASE("a host without IPv6 gets a warning and is served over IPv4", "[ipv6]") {
    run_once([](Site& site) {
        site.robot.shell("echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6");
        site.robot.start_daemon("", "network: { ipv6: true, peers: ['2001:db8::2'] }\n");
        await_event(site.robot, "IPv6 is disabled on this host");
        expect_cover_on_both_hosts(site, Vendor::cyclone, {});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::ipv6_test
