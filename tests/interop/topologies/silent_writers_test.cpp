// Publishers on another host are killed, and the ICMP errors that show it come late. Linux sends
// one per second, and a firewall may drop them. Until then the daemon cannot tell a dead publisher
// from one that still reaches the subscriber.
#include "steps.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::topologies::silent_writers_test {
namespace {

TEST_CASE("silent publishers are stood in for, and their end repeats nothing") {
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    const Network home;
    const Network field;
    link(home, field, "cable", "10.9.0");
    World world(keep_map);
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry());
    world.start_peers_with(field.entry());
    world.start_daemon();
    const Words remote{"--loopback", "no", "--shared-memory", "no"};
    std::vector<Peer> publishers;
    for (const int first : {1, 3, 5})
        publishers.push_back(publish(world, remote, 2, first));

    home.filter_input("icmp type destination-unreachable drop");
    for (const Peer& publisher : publishers)
        meet(*publisher, Fate::killed);
    const Peer subscriber = subscribe(world, remote);
    await_samples(*subscriber, 6);

    home.remove_filters();
    await_output(world, {"topics", "--json"}, R"("publishers":0)");
    REQUIRE(test::wait_until([&] { return has_settled(world, "map"); }, longest_wait));
    expect_exactly(*subscriber, 6);
}

}  // namespace
}  // namespace durability::interop::topologies::silent_writers_test
