// Full send buffers: peers that do not answer ARP, and a link that is too slow.
#include "steps.hpp"

#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::topologies::send_buffer_test {
namespace {

struct Robot {
    explicit Robot(const std::string& network) : world(keep_map, network) {
        link(home, field, "cable", "10.9.0");
        world.use_daemon_interfaces({});
    }
    Network home;
    Network field;
    World world;
};

TEST_CASE("twenty peers that do not answer ARP keep no publisher from being recorded") {
    const std::string cap = test::program_path("libsmall_socket_buffers.so");
    if (!std::filesystem::exists(cap)) return test::skip_test("the benchmarks are not built");
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    std::string peers;
    for (int host = 100; host < 120; ++host)
        peers += fmt::format("10.9.0.{}, ", host);
    Robot robot(fmt::format("network: {{ multicast: false, peers: [{}10.9.0.2] }}\n", peers));
    // ARP then keeps its queues for the whole test, where it would empty them every three seconds.
    robot.home.shell("echo 60000 > /proc/sys/net/ipv4/neigh/cable/retrans_time_ms");
    robot.world.start_daemon_with(
        robot.home.entry() +
        Words{"env", "LD_PRELOAD=" + cap, "ASAN_OPTIONS=verify_asan_link_order=0"});
    robot.world.start_daemon();

    robot.world.start_peers_with(robot.home.entry());
    for (int first = 1; first <= 5; ++first)
        meet(*publish(robot.world, {}, 1, first), Fate::ended);
    // The last entry of the list, and the only host that exists.
    robot.world.start_peers_with(robot.field.entry());
    meet(*publish(robot.world, {"--address", "10.9.0.2"}, 1, 6), Fate::ended);
    CHECK(robot.world.daemon().output().find("DatagramsDropped") == std::string::npos);
}

TEST_CASE("datagrams that a slow link drops are reported and sent again") {
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    Robot robot("");
    robot.world.start_daemon_with(robot.home.entry());
    robot.world.start_daemon();
    robot.world.start_peers_with(robot.field.entry());
    const Words remote{"--address", "10.9.0.2"};
    meet(*publish(robot.world, remote + Words{"--size", "1000"}, 200), Fate::ended);

    robot.home.shell("tc qdisc add dev cable root tbf rate 1mbit burst 4k limit 8k");
    const Peer late = subscribe(robot.world, remote);
    await_log(robot.world, "event=DatagramsDropped");
    await_log(robot.world, "destination=10.9.0.2:");
    await_output(robot.world, {"status", "--json"}, R"("datagrams_dropped":)");
    CHECK(ask_daemon(robot.world, {"status"}).find(R"("datagrams_dropped":0)") ==
          std::string::npos);
    robot.home.shell("tc qdisc del dev cable root");
    expect_exactly(*late, 200);
}

}  // namespace
}  // namespace durability::interop::topologies::send_buffer_test
