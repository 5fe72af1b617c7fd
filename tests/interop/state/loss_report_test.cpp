// Status, explain and an event name each loss, with its cause and its cure.
#include "steps.hpp"

#include <catch2/catch.hpp>

namespace durability::interop::state::loss_report_test {
namespace {

Words persistent_table() {
    return {"--topic", "table", "--type", "keyed", "--durability", "persistent"};
}

void check_loss_is_named(const World& world, const Words& parts) {
    check_event(world, "TopicIncomplete", parts);
    check_output(world, {"status"}, {"incomplete"});
    check_output(world, {"explain", "table"}, parts);
    const Peer reader = join(world, Vendor::cyclone, "table", {"--type", "keyed", "--quiet"});
    check_output(world, {"readers", "table", "--json"}, {R"("state":"incomplete")"});
}

TEST_CASE("12,000 keys with the default QoS name the limit that evicts, and its option") {
    World world;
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
    const Peer writer =
        publish(world,
                Vendor::cyclone,
                persistent_table() + Words{"--wait-matched", "0", "--ops", "w1 w2 w3"});
    check_loss_is_named(world, {"3 samples", "wait for a match"});
    CHECK(kept_samples(world, "table") == 0);
    world.stop_daemon();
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
