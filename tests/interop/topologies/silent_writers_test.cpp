// Publishers on another host are killed, and the ICMP errors that show it come late. Linux sends
// one per second, and a firewall may drop them. Until then the daemon cannot tell a dead publisher
// from one that still reaches the subscriber.
#include "interop/sample_line.hpp"
#include "steps.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace durability::interop::topologies::silent_writers_test {
namespace {

TEST_CASE("silent publishers are stood in for, and their end repeats only the newest sample") {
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

    // An older history may have reached the subscriber after the replay (rule H2).
    home.remove_filters();
    await_output(world, {"topics", "--json"}, R"("publishers":0)");
    await_samples(*subscriber, 7);
    std::vector<std::uint32_t> numbers;
    const auto are_repeats_reported = [&] {
        if (!has_settled(world, "map")) return false;
        numbers.clear();
        for (const SampleLine& sample : sample_lines(*subscriber))
            numbers.push_back(sample.number);
        const std::string report = fmt::format(" {} resent: ", numbers.size() - 6);
        return run_tool(world, {"explain", "map"}).find(report) != std::string::npos;
    };
    REQUIRE(test::wait_until(are_repeats_reported, longest_wait));
    std::vector<std::uint32_t> expected{1, 2, 3, 4, 5, 6};
    CHECK(numbers.size() <= expected.size() + publishers.size());
    expected.resize(numbers.size(), 6);
    CHECK(numbers == expected);
}

}  // namespace
}  // namespace durability::interop::topologies::silent_writers_test
