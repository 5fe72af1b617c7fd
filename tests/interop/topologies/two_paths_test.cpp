// Fast DDS nodes on another host share two networks with the daemon. One path dies, and all
// addresses and links stay up.
#include "steps.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::topologies::two_paths_test {
namespace {

enum class Start : std::uint8_t {
    daemon_first,
    nodes_first
};

void check_path_dies(const std::string& dead, Start start) {
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    CAPTURE(dead, start);
    const Network home;
    const Network field;
    link(home, field, "cable", "10.9.0");
    link(home, field, "wifi", "10.8.0");
    World world(keep_map);
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry());
    world.start_peers_with(field.entry());
    const Words everywhere{"--loopback", "no", "--shared-memory", "no"};

    if (start == Start::daemon_first) world.start_daemon();
    std::vector<Peer> publishers;
    for (const char* first : {"100", "200", "300"}) {
        publishers.push_back(world.publisher(
            Vendor::fastdds,
            everywhere + Words{"--topic", "map", "--durability", "transient_local"} +
                Words{"--start-seq", first, "--count", "1", "--wait-matched", "0"}));
        REQUIRE(publishers.back()->wait_line("WRITTEN", longest_wait));
    }
    if (start == Start::nodes_first) world.start_daemon();
    await_kept(world, 3);

    for (const Network* network : {&home, &field}) {
        run_in(*network,
               {"sh",
                "-c",
                fmt::format("PATH=$PATH:/usr/sbin; nft 'add table ip outage;"
                            "add chain ip outage in {{ type filter hook input priority 0; }};"
                            "add rule ip outage in iifname {} drop'",
                            dead)});
    }
    for (const Peer& publisher : publishers)
        publisher->write_line("write 2");
    await_kept(world, 9);
    // The acknowledgements get back, too.
    for (const Peer& publisher : publishers) {
        publisher->write_line("wait_acks");
        REQUIRE(publisher->wait_line("ACKED 3", longest_wait));
        meet(*publisher, Fate::killed);
    }
    expect_exactly(*subscribe(world, everywhere), 9);
}

TEST_CASE("nodes that started after the daemon are recorded and served when the cable dies") {
    check_path_dies("cable", Start::daemon_first);
}

TEST_CASE("nodes that started after the daemon are recorded and served when Wi-Fi dies") {
    check_path_dies("wifi", Start::daemon_first);
}

TEST_CASE("nodes that started before the daemon are recorded and served when the cable dies") {
    check_path_dies("cable", Start::nodes_first);
}

TEST_CASE("nodes that started before the daemon are recorded and served when Wi-Fi dies") {
    check_path_dies("wifi", Start::nodes_first);
}

}  // namespace
}  // namespace durability::interop::topologies::two_paths_test
