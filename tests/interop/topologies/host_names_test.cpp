// Peers and servers that are given by name. The daemon gets an /etc/hosts of its own, and no DNS.
#include "server.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <fstream>

namespace durability::interop::topologies::host_names_test {
namespace {

Words with_own_hosts(const World& world) {
    std::ofstream(world.directory() / "hosts") << "127.0.0.1 localhost\n";
    std::ofstream(world.directory() / "nsswitch.conf") << "hosts: files\n";
    return {"unshare",
            "--mount",
            "sh",
            "-ec",
            fmt::format("for name in hosts nsswitch.conf; do mount --bind '{}'/$name /etc/$name; "
                        "done; exec \"$@\"",
                        world.directory().string()),
            "sh"};
}

void add_host(const World& world, const std::string& line) {
    std::ofstream(world.directory() / "hosts", std::ios::app) << line << '\n';
}

TEST_CASE("a discovery server is found once its name has an address") {
    if (!has_server_program()) return;
    Server server;
    server.start();
    World world(keep_map, "network: { discovery_servers: [base.test] }\n");
    world.start_daemon_with(with_own_hosts(world));
    world.start_daemon();
    await_log(world, "event=HostNameUnresolved host=base.test option=network.discovery_servers");
    await_output(world, {"explain", "map"}, "has no address");
    add_host(world, "127.0.0.1 base.test");
    meet(*publish(world, server.client(), 3), Fate::ended);
    expect_exactly(*subscribe(world, server.client()), 3);
}

TEST_CASE("a peer is found by name, and again when the name has another address") {
    if (const std::string why = no_networks(); !why.empty()) return test::skip_test(why);
    const Network home;
    const Network field;
    link(home, field, "cable", "10.9.0");
    World world(keep_map, "network: { multicast: false, peers: [laptop.test] }\n");
    world.use_daemon_interfaces({});
    world.start_daemon_with(home.entry() + with_own_hosts(world));
    world.start_peers_with(field.entry());
    world.start_daemon();
    await_log(world, "event=HostNameUnresolved host=laptop.test option=network.peers");
    add_host(world, "10.9.0.2 laptop.test");
    meet(*publish(world, {"--address", "10.9.0.2"}, 3), Fate::ended);

    field.ip({"address", "add", "10.9.0.3/24", "dev", "cable"});
    std::ofstream(world.directory() / "hosts") << "10.9.0.3 laptop.test\n";
    // A change of the daemon's network has the names looked up before their period is over.
    home.ip({"address", "add", "10.7.0.1/24", "dev", "cable"});
    expect_exactly(*subscribe(world, {"--address", "10.9.0.3"}), 3);
}

}  // namespace
}  // namespace durability::interop::topologies::host_names_test
