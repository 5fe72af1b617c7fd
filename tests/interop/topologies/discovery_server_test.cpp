// A discovery server that is absent or restarts, and crash cover behind one.
#include "server.hpp"

#include "base/unique_fd.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>

#include <csignal>
#include <thread>

#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::interop::topologies::discovery_server_test {
namespace {

TEST_CASE("clients are recorded and served while their server is away and after its restart",
          "[server][cpu:5]") {
    if (!has_server_program()) return;
    Server server;
    World world(keep_map, server.setting());
    world.start_daemon();
    await_output(world, {"explain", "elsewhere"}, "no answer from the discovery server");
    server.start();
    await_log(world, "event=DiscoveryServerFound");
    await_output(world, {"explain", "elsewhere"}, "knows no client with this topic");

    meet(*publish(world, server.client(), 3), Fate::ended);
    const Peer publisher = publish(world, server.client(), 3, 4);
    const Peer present = subscribe(world, server.client() + Words{"--history", "keep_last:100"});
    // A KEEP_LAST reader gets the newest sample again, behind the history of the ended writer.
    await_samples(*present, 6 + 1);
    await_output(world, {"status", "--json"}, R"("connected":true,"participants":2)");

    server.kill();
    await_log(world, "event=DiscoveryServerLost");
    await_output(world, {"status", "--json"}, R"("connected":false)");
    publisher->write_line("write 3");
    await_kept(world, 9);
    await_samples(*present, 9 + 1);
    // The samples of a writer that ends this soon after it met a reader would be resent.
    std::this_thread::sleep_for(5s);
    meet(*publisher, Fate::killed);
    server.start_beside_clients();
    meet(*publish(world, server.client(), 1, 10), Fate::ended);
    expect_exactly(*subscribe(world, server.client()), 10);

    // So quickly that the daemon may never find the port closed.
    const std::size_t seen = world.daemon().line_count();
    server.kill();
    server.start_beside_clients();
    await_log(world, "event=DiscoveryServerFound", seen);
    expect_exactly(*subscribe(world, server.client()), 10);
    // A client of Fast DDS itself may take a lease to return to its server, and miss the tenth.
    present->write_line("exit");
    CHECK(summaries(*present).at(0).duplicates == 1);
}

TEST_CASE("a client with a best-effort reader is served", "[server]") {
    if (!has_server_program()) return;
    Server server;
    server.start();
    World world(keep_map, server.setting());
    world.start_daemon();
    meet(*publish(world, server.client(), 3), Fate::ended);
    expect_exactly(*subscribe(world, server.client() + Words{"--reliability", "best_effort"}), 3);
}

TEST_CASE("a server on another host has its clients on both hosts recorded and served",
          "[server]") {
    if (!has_server_program()) return;
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    const Network home;
    const Network field;
    link(home, field, "cable", "10.9.0");
    // The other host's first address is one that the daemon cannot reach.
    field.ip({"address", "add", "10.1.0.2/24", "dev", "lo"});
    Server server(field, "10.9.0.2");
    server.start();
    World world(keep_map, server.setting() + "shutdown: goodbye\n");
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry());
    world.start_daemon();
    const Words client = server.client() + Words{"--loopback", "no", "--shared-memory", "no"};

    int kept = 0;
    for (const Network* host : {&field, &home}) {
        world.start_peers_with(host->entry() + enter_peers_root());
        meet(*publish(world, client, 3, kept + 1), Fate::killed);
        kept += 3;
    }
    // An end that the daemon has not seen is a gap for a remote client, whose age is unknown.
    await_output(world, {"topics", "--json"}, R"("publishers":0)");
    world.stop_daemon();
    world.start_daemon();
    for (const Network* host : {&field, &home}) {
        world.start_peers_with(host->entry() + enter_peers_root());
        expect_exactly(*subscribe(world, client), 6);
    }
}

TEST_CASE("the instances of a client's keyed topic are told apart", "[server]") {
    if (!has_server_program()) return;
    Server server;
    server.start();
    World world(
        "  - topic: map\n"
        "    serve: transient_local\n"
        "    contract: { history: keep_last, depth: 1, cleanup_delay: infinite }\n",
        server.setting());
    world.start_daemon();
    const Words keyed = server.client() + Words{"--type", "keyed"};
    const Peer publisher = world.publisher(Vendor::fastdds,
                                           keyed + Words{"--topic",
                                                         "map",
                                                         "--durability",
                                                         "transient_local",
                                                         "--keys",
                                                         "3",
                                                         "--count",
                                                         "9"});
    REQUIRE(publisher->wait_line("ACKED ", longest_wait));
    meet(*publisher, Fate::killed);
    await_kept(world, 3);
    expect_exactly(*subscribe(world, keyed), 3);
}

// ROS 2 nodes behind a server, and a daemon that covers every latched topic.
class CoveredRobot {
  public:
    CoveredRobot() : world("", server.setting()) {
        std::filesystem::create_directory(world.directory() / "conf.d");
        std::filesystem::copy(packaged_rules(), world.directory() / "conf.d");
        cover_all_topics(world);
        server.start();
        world.start_daemon();
    }

    [[nodiscard]] Words node_on(const std::string& topic) const {
        return server.client() + Words{"--topic", "rt" + topic, "--durability", "transient_local"} +
               Words{"--history", "keep_last:1", "--participant-lease", "300000"};
    }
    [[nodiscard]] Peer latch(const std::string& topic, const Words& more = {}) const {
        Peer publisher = world.publisher(
            Vendor::fastdds, node_on(topic) + Words{"--node", "planner", "--count", "1"} + more);
        await_kept(world, 1, topic);
        return publisher;
    }
    [[nodiscard]] Peer subscribe(const std::string& topic) const {
        return world.subscriber(Vendor::fastdds, node_on(topic) + Words{"--stay"});
    }
    void expect_withheld(test::Process& subscriber, const std::string& topic) const {
        REQUIRE(await_served(world, topic, 1));
        std::this_thread::sleep_for(2s);
        expect_exactly(subscriber, 0);
    }

    Server server;
    World world;
};

TEST_CASE("crash cover behind a server serves a killed publisher and no other", "[server]") {
    if (!has_server_program()) return;
    CoveredRobot robot;
    const Peer present = robot.subscribe("/killed");
    const Peer publisher = robot.latch("/killed", {"--wait-matched", "2"});
    await_samples(*present, 1);
    meet(*publisher, Fate::killed);
    expect_exactly(*robot.subscribe("/killed"), 1);
    expect_exactly(*present, 1);

    meet(*robot.latch("/ended"), Fate::ended);
    robot.expect_withheld(*robot.subscribe("/ended"), "/ended");
    await_output(robot.world, {"explain", "/ended"}, "exited cleanly");

    // As `ros2 topic pub --once` does, this tool waits for a subscriber. The daemon is none.
    const Peer tool = robot.world.publisher(
        Vendor::fastdds, robot.node_on("/ended") + Words{"--node", "_ros2cli_7", "--count", "1"});
    CHECK_FALSE(tool->wait_line("WRITTEN", 3s));
    expect_exactly(*robot.subscribe("/ended"), 1);
}

TEST_CASE("crash cover behind a server serves a publisher whose lease has expired", "[server]") {
    if (!has_server_program()) return;
    CoveredRobot robot;
    const Peer publisher = robot.latch("/map", {"--participant-lease", "4000"});
    // A stopped process keeps its port, so only the server can tell.
    publisher->kill(SIGSTOP);
    await_output(robot.world, {"writers", "/map", "--json"}, R"("alive":false)");
    expect_exactly(*robot.subscribe("/map"), 1);
}

TEST_CASE("crash cover outlasts a restart of the daemon while the server lists the crashed node",
          "[server]") {
    if (!has_server_program()) return;
    CoveredRobot robot;
    meet(*robot.latch("/map", {"--participant-lease", "15000"}), Fate::killed);
    await_output(robot.world, {"writers", "/map", "--json"}, R"("end":"crash")");
    robot.world.stop_daemon();
    robot.world.start_daemon();
    const std::string one_client = R"("connected":true,"participants":1)";
    await_output(robot.world, {"status", "--json"}, one_client);
    const Peer first = robot.subscribe("/map");
    await_samples(*first, 1);
    // The server's notice of the expired lease does not end the cover either.
    await_output(robot.world, {"status", "--json"}, one_client);
    expect_exactly(*robot.subscribe("/map"), 1);
}

TEST_CASE("a clean exit that the server cannot pass on is not taken for a crash", "[server]") {
    if (!has_server_program()) return;
    CoveredRobot robot;
    const Peer publisher = robot.latch("/task");
    robot.server.kill();
    meet(*publisher, Fate::ended);
    robot.server.start();
    robot.expect_withheld(*robot.subscribe("/task"), "/task");
    CHECK(kept_samples(robot.world, "/task") == 1);
}

// A UDP port of the test on loopback.
class Listener {
  public:
    explicit Listener(std::uint16_t port) : fd_(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
        ::sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(port);
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        REQUIRE(::bind(fd_.get(), reinterpret_cast<::sockaddr*>(&address), sizeof address) == 0);
    }
    [[nodiscard]] std::string next_message() const {
        std::array<char, 2'048> message{};
        ::ssize_t size = 0;
        const auto has_come = [&] {
            size = ::recv(fd_.get(), message.data(), message.size(), MSG_DONTWAIT);
            return size > 0;
        };
        REQUIRE(test::wait_until(has_come, longest_wait));
        return {message.data(), static_cast<std::size_t>(size)};
    }
    // The vendor id in the header of the next RTPS message.
    [[nodiscard]] int next_vendor() const {
        const std::string message = next_message();
        return static_cast<std::uint8_t>(message.at(6)) * 256 +
               static_cast<std::uint8_t>(message.at(7));
    }

  private:
    UniqueFd fd_;
};

TEST_CASE("eProsima's vendor id goes to the configured server and not to a peer") {
    constexpr int eprosima = 0x010f;
    const Listener server(11'811);
    const Listener peer(11'900);
    World world("", "network: { discovery_servers: [127.0.0.1], peers: ['127.0.0.1:11900'] }\n");
    world.start_daemon();
    for (int message = 0; message < 5; ++message) {
        CHECK(server.next_vendor() == eprosima);
        CHECK(peer.next_vendor() != eprosima);
    }
}

TEST_CASE("a server that has just opened its port gets a probe before any announcement") {
    World world("", "network: { discovery_servers: [127.0.0.1] }\n");
    world.start_daemon();
    const Listener server(11'811);
    const auto is_announcement = [&] {
        return server.next_message().find("durabilityd discovery") != std::string::npos;
    };
    CHECK_FALSE(is_announcement());
    CHECK(test::wait_until(is_announcement, longest_wait));
}

}  // namespace
}  // namespace durability::interop::topologies::discovery_server_test
