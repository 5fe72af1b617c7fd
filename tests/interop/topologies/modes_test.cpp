// Recording and replay in each mode of Fast DDS, and that no history passes between the modes.
#include "interop/sample_line.hpp"
#include "server.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <thread>

namespace durability::interop::topologies::modes_test {
namespace {

const Words large_data{"--transport", "large_data"};
const Words easy_mode{"--transport", "easy_mode"};

// Two nodes of Fast DDS at times fail to connect to each other by TCP, also without a daemon. A
// node of 2.9 can deadlock in the attempt, and then matches nobody.
bool nodes_surely_meet(const Words& mode) {
    return std::ranges::find(mode, "--transport") == mode.end();
}

// The stored samples can follow the live writer's, so the newest one may come again (rule H2).
void expect_history_beside_writer(const World& world,
                                  test::Process& subscriber,
                                  std::uint32_t newest) {
    await_samples(subscriber, newest);
    REQUIRE(test::wait_until([&] { return has_settled(world, "map"); }, longest_wait));
    subscriber.write_line("exit");
    CHECK(summaries(subscriber).at(0).bad == 0);
    std::vector<std::uint32_t> numbers;
    for (const SampleLine& sample : sample_lines(subscriber))
        numbers.push_back(sample.number);
    std::vector<std::uint32_t> expected(newest);
    std::iota(expected.begin(), expected.end(), 1);
    expected.resize(numbers.size(), newest);
    if (numbers.size() > newest) CHECK(numbers.back() == newest);
    std::ranges::sort(numbers);
    CHECK(numbers == expected);
}

void check_once_through_kills(World& world, const Words& mode) {
    meet(*publish(world, mode, 20), Fate::killed);
    const Peer present = subscribe(world, mode);
    await_samples(*present, 20);
    world.kill_daemon();
    world.start_daemon();
    // The daemon may have missed the publisher's end, and cannot tell the age of a server's first
    // clients.
    if (mode != large_data) {
        await_log(world, "event=DiscoveryServerFound");
        std::this_thread::sleep_for(3s);
    }
    if (nodes_surely_meet(mode)) expect_exactly(*subscribe(world, mode), 20);
    REQUIRE(await_served(world, "map", 1));
    expect_exactly(*present, 20);
    if (!nodes_surely_meet(mode)) expect_exactly(*subscribe(world, mode), 20);

    // This publisher outlives the daemon, and the next run has to find it again.
    const Peer survivor = publish(world, mode, 5, 21);
    world.kill_daemon();
    world.start_daemon();
    survivor->write_line("write 5");
    await_kept(world, 30);
    if (nodes_surely_meet(mode)) expect_history_beside_writer(world, *subscribe(world, mode), 30);
    meet(*survivor, Fate::killed);
    expect_exactly(*subscribe(world, mode), 30);
    CHECK(world.daemon().output().find("MalformedMessage") == std::string::npos);
    world.stop_daemon();
}

TEST_CASE("clients of a discovery server get a killed publisher's samples once", "[modes][cpu:5]") {
    if (!has_server_program()) return;
    Server server;
    server.start();
    World world(keep_map, server.setting());
    world.start_daemon();
    check_once_through_kills(world, server.client());
}

TEST_CASE("LARGE_DATA nodes get a killed publisher's samples once", "[modes][quick]") {
    World world(keep_map);
    world.start_daemon();
    check_once_through_kills(world, large_data);
}

TEST_CASE("nodes with the stock setting LARGE_DATA are recorded and served", "[modes]") {
    // Fast DDS 2.9 ignores the variable, and is then served by UDP.
    World world(keep_map);
    world.start_peers_with(enter_peers_root() +
                           Words{"env", "FASTDDS_BUILTIN_TRANSPORTS=LARGE_DATA"});
    world.start_daemon();
    const Words stock{"--loopback", "no"};
    meet(*publish(world, stock + Words{"--size", "300000"}, 3), Fate::ended);
    expect_exactly(*subscribe(world, stock), 3);
}

TEST_CASE("Easy Mode nodes get a killed publisher's samples once", "[modes]") {
    if (!has_server_program()) return;
    Server server;
    World world(keep_map, server.setting());
    world.start_daemon();
    // In Easy Mode the first node starts the server.
    server.start();
    check_once_through_kills(world, server.client() + easy_mode);
}

TEST_CASE("a sample of 16 MB reaches a late LARGE_DATA reader without a dropped message",
          "[modes]") {
    World world(keep_map);
    world.start_daemon();
    meet(*publish(world, large_data + Words{"--size", "16000000"}, 1), Fate::killed);
    expect_exactly(*subscribe(world, large_data), 1);
    CHECK(world.daemon().output().find("DatagramsDropped") == std::string::npos);
}

TEST_CASE("history does not pass between nodes that cannot discover each other", "[modes]") {
    if (!has_server_program()) return;
    Server one(0);
    Server other(1);
    one.start();
    other.start();
    World world(
        keep_map,
        fmt::format(
            "network: {{ discovery_servers: ['{}', '{}'] }}\n", one.address(), other.address()));
    world.start_daemon();
    const std::vector<Words> modes{
        {}, large_data, one.client(), other.client(), one.client() + easy_mode};
    // Each mode has its own number of samples, and no sum of them is another one's.
    std::vector<Peer> publishers;
    for (std::size_t mode = 0; mode < modes.size(); ++mode)
        publishers.push_back(publish(world, modes[mode], 1 << mode, 1 << mode));

    const auto check_late_readers = [&] {
        std::vector<Peer> readers;
        readers.reserve(modes.size());
        for (const Words& mode : modes)
            readers.push_back(subscribe(world, mode));
        REQUIRE(await_served(world, "map", modes.size()));
        for (std::size_t mode = 0; mode < modes.size(); ++mode) {
            CAPTURE(modes[mode]);
            expect_exactly(*readers[mode], std::size_t{1} << mode);
        }
    };
    for (std::size_t mode = 0; mode < modes.size(); ++mode) {
        if (!nodes_surely_meet(modes[mode])) meet(*publishers[mode], Fate::ended);
    }
    check_late_readers();
    for (const Peer& publisher : publishers)
        meet(*publisher, Fate::ended);
    check_late_readers();
    world.kill_daemon();
    world.start_daemon();
    check_late_readers();
}

}  // namespace
}  // namespace durability::interop::topologies::modes_test
