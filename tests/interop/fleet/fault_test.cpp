// A map of 30 MB is in the stream whole or not at all, whatever fails.
#include "computer.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::interop::fault_test {

using Catch::Contains;

// Leaves seven seconds for a fault in the middle of a transfer.
const std::string slow_rate = "4MiB";
constexpr Map old_map{1};
constexpr Map new_map{2, large_map};

// The hash of r1's map in the stream, once `export` has found every part to be right.
std::string whole_map(const NatsServers& servers) {
    const test::Ran ran = servers.run({"export", "r1", servers.path("r1.mcap"), "--force"});
    INFO(ran.output);
    REQUIRE(ran.status == 0);
    return status_of(servers, "r1").at("topics").at(0).at("sha256");
}

std::uint64_t stream_bytes(const NatsServers& servers) {
    return nlohmann::json::parse(servers.run({"status", "--json"}).output).at("stream").at("bytes");
}

// Returns the hash of the old map, while the new one is on its way.
std::string begin_second_upload(const NatsServers& servers,
                                Computer& robot,
                                const std::string& rate) {
    robot.start_link(rate);
    robot.publish(old_map);
    robot.await("event=TopicSent");
    std::string hash = whole_map(servers);
    robot.publish(new_map);
    robot.await("direction=up");
    return hash;
}

TEST_CASE("a map survives a kill of the fleet program in the middle of its upload", "[cpu:50]") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    const std::string old_hash = begin_second_upload(servers, robot, "2MiB");
    robot.kill_link();
    CHECK(whole_map(servers) == old_hash);
    robot.start_link();
    robot.await("event=TopicSent");
    CHECK(test::wait_until([&] { return stream_bytes(servers) < large_map + 500'000; }, patience));
    CHECK(flaws_after_new_card(servers, new_map) == "");
}

// Drops every packet of the clients, in the test's own network.
void cut_link() {
    need_success(
        {"/usr/sbin/nft",
         {"add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
          "add rule ip cut in tcp dport 4222 drop; add rule ip cut in tcp sport 4222 drop"},
         {}});
}
void mend_link() {
    need_success({"/usr/sbin/nft", {"delete table ip cut"}, {}});
}

TEST_CASE("a map survives a cut link on its way up and on its way back") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    begin_second_upload(servers, robot, slow_rate);
    cut_link();
    robot.await("event=LinkDown");
    mend_link();
    robot.await("event=TopicSent");

    Computer replacement(servers, "r1");
    replacement.start_link(slow_rate);
    replacement.await("direction=down");
    cut_link();
    replacement.await("event=LinkDown");
    CHECK(kept_samples(replacement.world(), "rt/map") == 0);
    mend_link();
    replacement.await("event=TopicRestored");
    CHECK(replacement.flaws_of(new_map) == "");
}

TEST_CASE("a map survives a full stream, and its successor goes up once there is room",
          "[cpu:100]") {
    const NatsServers servers;
    servers.set_up({"--max-bytes", "40MB"});
    Computer robot(servers, "r1");
    robot.start_link();
    robot.publish({1, large_map});
    robot.await("event=TopicSent");
    const std::string old_hash = whole_map(servers);
    robot.publish(new_map);
    robot.await("the server has no space");
    CHECK(whole_map(servers) == old_hash);
    CHECK(test::wait_until([&] { return !status_of(servers, "r1").at("problems").empty(); },
                           patience));
    CHECK_THAT(servers.run({"setup", "--max-bytes", "10MB"}).output, Contains("is less than"));
    servers.set_up({"--max-bytes", "100MB"});
    robot.await("event=TopicSent");
    CHECK(flaws_after_new_card(servers, new_map) == "");
}

TEST_CASE("a map survives a copied card, which the site sees, and which restores after adopt",
          "[cpu:50]") {
    const NatsServers servers;
    servers.set_up();
    Computer robot(servers, "r1");
    robot.start_link();
    robot.publish(old_map);
    robot.await("event=TopicSent");
    robot.kill_link();
    robot.world().stop_daemon();
    Computer copy(servers, "r1", &robot);
    robot.world().start_daemon();

    robot.start_link(slow_rate);
    robot.publish(new_map);
    robot.await("direction=up");
    copy.start_link();
    copy.await("event=NameInUse");
    robot.await("event=TopicSent");
    const std::string new_hash = whole_map(servers);
    CHECK(!copy.has_said("event=TopicSent"));
    CHECK_THAT(robot.run({"adopt", "--state-dir", robot.link_directory()}).output,
               Contains("nothing was changed"));

    CHECK_THAT(servers.run({"status"}).output, Contains("r1: NameInUse"));

    // During a slow restore, the first computer's next report would dispute the name again.
    ::kill(robot.link_pid(), SIGSTOP);
    CHECK(copy.run({"adopt", "--state-dir", copy.link_directory()}).status == 0);
    copy.await("event=TopicRestored");
    CHECK(whole_map(servers) == new_hash);
    CHECK_THAT(run_tool(copy.world(), {"history", "/map"}), Contains("28.6 MiB"));
    CHECK_THAT(servers.run({"status"}).output, !Contains("NameInUse"));
    ::kill(robot.link_pid(), SIGCONT);
    robot.publish({3});
    robot.await("event=NameInUse");
}

TEST_CASE("a link that goes silent in the TLS handshake says so, and connects again",
          "[servers][cpu:5]") {
    const NatsServers servers;
    servers.set_up();
    // The server's greeting passes. The client's hello is lost, and so is the server's close.
    need_success({"/usr/sbin/nft",
                  {"add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
                   "add rule ip cut in tcp dport 4222 ip length > 100 drop; "
                   "add rule ip cut in tcp sport 4222 tcp flags & (fin | rst) != 0 drop"},
                  {}});
    Computer robot(servers, "r1");
    robot.start_link();
    robot.await("during the handshake");
    mend_link();
    robot.await("event=LinkUp");
}

TEST_CASE("a map of 0.6 MB crosses a link of 100 kbit/s in each direction", "[servers][cpu:5]") {
    const Map map{4, 600'000};
    const NatsServers servers;
    servers.set_up();
    Computer site(servers, "site");
    site.publish(map, "rt/site_map");
    site.start_link();
    site.await("event=TopicSent");
    site.kill_link();
    Computer sender(servers, "r1");
    Computer receiver(servers, "r2");
    sender.publish(map);
    sender.receive("[]");
    // Each direction of the server's port has its own queue. DDS is not slowed. A send buffer stays
    // as small as on a real link, where it does not hold a whole part.
    need_success({"sh",
                  {"-ec", R"(
        ip link set lo mtu 1500 gso_max_segs 1
        echo 4096 16384 65536 >/proc/sys/net/ipv4/tcp_wmem
        tc qdisc add dev lo root handle 1: htb
        class=1
        for side in sport dport; do
            tc class add dev lo parent 1: classid 1:$class htb rate 100kbit quantum 1500
            tc qdisc add dev lo parent 1:$class bfifo limit 15000
            tc filter add dev lo parent 1: protocol ip u32 match ip $side 4222 0xffff flowid 1:$class
            class=2
        done)"},
                  {}});
    sender.start_link();
    receiver.start_link();
    receiver.await("event=TopicReceived");
    sender.await("event=TopicSent");
    need_success({"sh", {"-ec", "tc qdisc delete dev lo root; ip link set lo mtu 65536"}, {}});
    CHECK(receiver.flaws_of(map, "rt/site_map") == "");
    sender.kill_link();
    CHECK(flaws_after_new_card(servers, map) == "");
}

// Hidden, because it needs the server of newer_server.sh.
TEST_CASE("a new card is restored while two of three servers are down", "[.][cluster]") {
    NatsServers servers(3);
    servers.set_up_cluster();
    {
        Computer robot(servers, "r1");
        robot.start_link();
        robot.publish(old_map);
        robot.await("event=TopicSent");
    }
    const std::size_t leader = servers.stream_leader();
    servers.kill((leader + 1) % 3);
    servers.kill((leader + 2) % 3);
    Computer replacement(servers, "r1");
    replacement.start_link();
    replacement.await("event=StreamReadOnly");
    replacement.await("event=TopicRestored");
    CHECK(replacement.flaws_of(old_map) == "");

    servers.start((leader + 1) % 3);
    replacement.publish({2});
    replacement.await("event=TopicSent");
    CHECK(!replacement.has_said("NameInUse"));
}

// Hidden, because it needs the server of newer_server.sh.
TEST_CASE("a map survives a kill of the cluster's leader", "[.][cluster]") {
    NatsServers servers(3);
    servers.set_up_cluster();
    Computer robot(servers, "r1");
    robot.start_link(slow_rate);
    robot.publish(new_map);
    robot.await("direction=up");
    const std::size_t leader = servers.stream_leader();
    servers.kill(leader);
    REQUIRE(!robot.has_said("event=TopicSent"));
    robot.await("event=TopicSent");
    CHECK(!robot.has_said("NameInUse"));
    robot.kill_link();

    // The map must also outlive the node that took the rest of it.
    servers.start(leader);
    servers.kill(servers.stream_leader());
    CHECK(flaws_after_new_card(servers, new_map) == "");
}

}  // namespace durability::interop::fault_test
