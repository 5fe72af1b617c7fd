// A map of 30 MB is in the stream whole or not at all, whatever fails.
#include "computer.hpp"

#include <catch2/catch.hpp>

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

TEST_CASE("a map survives a kill of the fleet program in the middle of its upload") {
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

TEST_CASE("a map survives a full stream, and its successor goes up once there is room") {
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

TEST_CASE("a map survives a copied card, which sends only after adopt") {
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

    CHECK(copy.run({"adopt", "--state-dir", copy.link_directory()}).status == 0);
    copy.await("event=TopicSent");
    CHECK(whole_map(servers) != new_hash);
    CHECK(status_of(servers, "r1").at("former").at(0).at("sha256") == new_hash);
    CHECK(servers.run({"export", "r1", servers.path("former.mcap"), "--former"}).status == 0);
    robot.publish({3});
    robot.await("event=NameInUse");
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
