// Fast DDS nodes on another host share two networks with the daemon. One path dies, and all
// addresses and links stay up.
#include "steps.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <thread>

namespace durability::interop::topologies::two_paths_test {
namespace {

enum class Start : std::uint8_t {
    daemon_first,
    nodes_first,
    // The daemon subscribes while the nodes receive only its multicast announcements.
    rule_last,
    // The nodes still hold the high sequence numbers of the killed daemon's announcements.
    daemon_again
};

void add_rule_during_unicast_loss(const World& world, const Network& field) {
    field.filter_input("ip daddr 10.0.0.0/8 drop");
    // During the daemon's initial announcements, the next directed one would come too soon.
    std::this_thread::sleep_for(500ms);
    field.filter_input("ip saddr 10.8.0.1 ip daddr 239.255.0.1 counter");
    field.shell(fmt::format(
        R"(timeout {} sh -c "until nft list table ip outage | grep -q 'packets [1-9]'; do
                                 sleep 0.1; done")",
        longest_wait.count()));
    world.configure(keep_map, "");
    run_tool(world, {"reload"});
    field.remove_filters();
}

void check_path_dies(const std::string& dead, Start start, Fate fate = Fate::ended) {
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    CAPTURE(dead, start);
    const Network home;
    const Network field;
    link(home, field, "cable", "10.9.0");
    link(home, field, "wifi", "10.8.0");
    World world(start == Start::rule_last ? "" : keep_map);
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry());
    world.start_peers_with(field.entry());
    const Words everywhere{"--loopback", "no", "--shared-memory", "no"};

    if (start != Start::nodes_first) world.start_daemon();
    std::vector<Peer> publishers;
    for (const char* first : {"100", "200", "300"}) {
        publishers.push_back(world.publisher(
            Vendor::fastdds,
            everywhere + Words{"--topic", "map", "--durability", "transient_local"} +
                Words{"--start-seq", first, "--count", "1", "--wait-matched", "0"}));
        REQUIRE(publishers.back()->wait_line("WRITTEN", longest_wait));
    }
    if (start == Start::nodes_first) world.start_daemon();
    if (start == Start::daemon_again) {
        await_kept(world, 3);
        world.kill_daemon();
        world.start_daemon();
        await_output(world, {"topics", "--json"}, R"("publishers":3)");
    }
    if (start == Start::rule_last) {
        await_output(world, {"status"}, " 3        0  not kept");  // publishers, readers, state
        add_rule_during_unicast_loss(world, field);
    }
    await_kept(world, 3);

    for (const Network* network : {&home, &field})
        network->filter_input(fmt::format("iifname {} drop", dead));
    // One after the other: if the newest sample does not arrive last, the daemon repeats it.
    std::uint64_t kept = 3;
    for (const Peer& publisher : publishers) {
        publisher->write_line("write 2");
        await_kept(world, kept += 2);
    }
    // The acknowledgements get back, too.
    for (const Peer& publisher : publishers) {
        publisher->write_line("wait_acks");
        REQUIRE(publisher->wait_line("ACKED 3", longest_wait));
        meet(*publisher, fate);
    }
    // silent_writers_test.cpp has publishers whose end is not known yet.
    await_output(world, {"topics", "--json"}, R"("publishers":0)");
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

TEST_CASE("a restarted daemon records and serves the nodes when the cable dies") {
    check_path_dies("cable", Start::daemon_again);
}

TEST_CASE("a restarted daemon records and serves the nodes when Wi-Fi dies") {
    check_path_dies("wifi", Start::daemon_again);
}

TEST_CASE("nodes that are killed after the cable has died are served") {
    check_path_dies("cable", Start::daemon_again, Fate::killed);
}

TEST_CASE("nodes that are killed after Wi-Fi has died are served") {
    check_path_dies("wifi", Start::nodes_first, Fate::killed);
}

TEST_CASE("a topic that is kept after a loss of unicast is recorded and served when Wi-Fi dies") {
    check_path_dies("wifi", Start::rule_last);
}

}  // namespace
}  // namespace durability::interop::topologies::two_paths_test
