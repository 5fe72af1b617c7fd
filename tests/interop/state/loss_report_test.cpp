// Status, explain and an event name each loss, with its cause and its cure.
#include "steps.hpp"

#include <catch2/catch.hpp>

#include <csignal>

namespace durability::interop::state::loss_report_test {
namespace {

Words persistent_table() {
    return {"--topic", "table", "--type", "keyed", "--durability", "persistent"};
}

// The daemon is paused, because on a busy machine it could match the writer before the first write.
Peer publish_before_match(World& world, const Words& options) {
    world.daemon().kill(SIGSTOP);
    Peer writer = publish(
        world, Vendor::cyclone, options + Words{"--wait-matched", "0", "--ops", "w1 w2 w3"});
    world.daemon().kill(SIGCONT);
    return writer;
}

void check_loss_is_named(const World& world, const Words& parts) {
    check_event(world, "TopicIncomplete", parts);
    check_output(world, {"status"}, {"incomplete"});
    check_output(world, {"explain", "table"}, parts);
    const Peer reader = join(world, Vendor::cyclone, "table", {"--type", "keyed", "--quiet"});
    check_output(world, {"readers", "table", "--json"}, {R"("state":"incomplete")"});
}

TEST_CASE("12,000 keys name the configured limit that evicts, and its option") {
    World world("", "default_contract: { max_instances: 10000 }\n");
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::cyclone,
                persistent_table() + Words{"--keys", "12000", "--count", "12000", "--size", "8"});
    const Words parts{"evicted", "raise contract.max_instances"};
    check_loss_is_named(world, parts);
    CHECK(kept_samples(world, "table") == 10'000);
    world.stop_daemon();
    world.start_daemon();
    check_output(world, {"explain", "table"}, parts);
    world.stop_daemon();
}

TEST_CASE("what a Cyclone DDS writer writes before its first match is named as lost") {
    World world;
    world.start_daemon();
    const Peer writer = publish_before_match(world, persistent_table());
    check_loss_is_named(world, {"3 samples", "durabilityd-client(7)", "durabilityctl exec"});
    CHECK(kept_samples(world, "table") == 0);
    world.stop_daemon();
}

bool is_incomplete(const World& world) {
    const std::string topics = ask_daemon(world, {"topics"});
    REQUIRE_THAT(topics, Catch::Contains("table"));
    return topics.find(R"("state":"incomplete")") != std::string::npos;
}

// A writer writes before its first match, and ends.
void lose_samples(World& world, const Words& topic) {
    const Peer writer = publish_before_match(world, topic);
    check_event(world, "TopicIncomplete", {"3 samples"});
    end_last_writer(world, *writer, "table");
}

TEST_CASE("a table that lacks unknown keys stays incomplete until the operator dismisses that") {
    World world;
    world.start_daemon();
    lose_samples(world, persistent_table());
    const Peer other = publish(world, Vendor::cyclone, persistent_table() + Words{"--ops", "w9"});
    CHECK(is_incomplete(world));
    world.stop_daemon();
    world.start_daemon();
    operate(*other, "w8");
    CHECK(is_incomplete(world));
    CHECK_THAT(ask_daemon(world, {"topics"}), Catch::Contains("durabilityctl dismiss table"));
    CHECK_THAT(run_tool(world, {"dismiss", "table"}), Catch::Contains("no longer"));
    world.kill_daemon();
    world.start_daemon();
    CHECK_FALSE(is_incomplete(world));
    CHECK(kept_samples(world, "table") == 2);
    CHECK_THAT(run_tool(world, {"dismiss", "table"}),
               Catch::Contains("no such topic has anything to dismiss"));
}

TEST_CASE("a history without a key is complete again when newer values fill its depth") {
    World world("  - { topic: table, contract: { depth: 2 } }\n");
    world.start_daemon();
    const Words topic{"--topic", "table", "--durability", "persistent"};
    lose_samples(world, topic);
    const Peer other = publish(world, Vendor::cyclone, topic + Words{"--ops", "w0"});
    CHECK(is_incomplete(world));
    operate(*other, "w0");
    CHECK_FALSE(is_incomplete(world));
}

TEST_CASE("a loss ends when its samples would have expired") {
    World world;
    world.start_daemon();
    const Peer writer =
        publish_before_match(world, persistent_table() + Words{"--lifespan", "500"});
    check_event(world, "TopicIncomplete", {"3 samples"});
    CHECK(test::wait_until([&] { return !is_incomplete(world); }, patience));
}

TEST_CASE("evicted keys are missing until each is written again or disposed, whatever the limit") {
    World world("  - { topic: table, contract: { max_instances: 2 } }\n");
    world.start_daemon();
    const Peer writer =
        publish(world, Vendor::cyclone, persistent_table() + Words{"--ops", "w1 w2 w3 w4"});
    CHECK(is_incomplete(world));
    world.stop_daemon();
    world.configure("  - { topic: table, contract: { max_instances: 9 } }\n", "");
    world.start_daemon();
    operate(*writer, "w1 w1 w3 w5");
    CHECK(is_incomplete(world));
    operate(*writer, "d2");
    CHECK_FALSE(is_incomplete(world));
}

void check_ignoring_participant(const std::string& discovery, const std::string& cause) {
    World world;
    world.start_daemon();
    const Peer writer =
        publish(world,
                Vendor::fastdds,
                Words{"--topic", "table", "--durability", "transient", "--discovery", discovery} +
                    Words{"--wait-matched", "0", "--count", "1"});
    const Words parts{"peer_fastdds", cause};
    check_event(world, "IgnoredByPeer", parts);
    check_output(world, {"status"}, parts + Words{"ignores the daemon"});
    check_output(world, {"explain", "table"}, parts + Words{"ignores the daemon"});
    world.stop_daemon();
}

TEST_CASE("a Fast DDS participant with static discovery is named, with the cause") {
    check_ignoring_participant("static", "static endpoint discovery");
}

TEST_CASE("a Fast DDS participant with FILTER_DIFFERENT_HOST is named, with the cause") {
    check_ignoring_participant("same_host", "FILTER_DIFFERENT_HOST");
}

}  // namespace
}  // namespace durability::interop::state::loss_report_test
