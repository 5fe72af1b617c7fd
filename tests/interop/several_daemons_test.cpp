// Two daemons in one domain, each with a state of its own: late readers of either vendor have every
// sample once, whichever daemon is there.
#include "harness.hpp"
#include "networks.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <array>
#include <chrono>
#include <thread>

namespace durability::interop::several_daemons_test {
namespace {

constexpr std::uint64_t samples = 30;
constexpr std::string_view topics =
    "  - topic: \"*\"\n"
    "    serve: transient_local\n"
    "    contract: { history: keep_all, cleanup_delay: infinite }\n";

// A lease just longer than a restart, so that what follows its end need not be waited for long.
std::string settings(int priority) {
    return fmt::format("network_lease: 5s\nreplay: {{ priority: {}, handover_window: 1s }}\n",
                       priority);
}

// One late reader of each vendor, one after the other; empty, or what was wrong.
std::string late_joins(const World& world, const std::string& topic) {
    std::string wrong;
    for (const auto vendor : both_vendors) {
        const auto sub = world.subscriber(vendor,
                                          {"--topic",
                                           topic,
                                           "--type",
                                           "keyed",
                                           "--durability",
                                           "transient_local",
                                           "--expect",
                                           std::to_string(samples),
                                           "--settle",
                                           "2.5",
                                           "--quiet"});
        const std::string flaw = flaws(*sub, samples);
        if (!flaw.empty()) wrong += fmt::format("{}: {}\n", name(vendor), flaw);
    }
    return wrong;
}

// Writes samples `first` .. `last` when it has met so many readers.
std::unique_ptr<test::Process> start_publisher(const World& world,
                                               Vendor vendor,
                                               const std::string& topic,
                                               int readers,
                                               std::uint64_t first = 1,
                                               std::uint64_t last = samples) {
    return world.publisher(vendor,
                           {"--topic",
                            topic,
                            "--type",
                            "keyed",
                            "--durability",
                            "transient_local",
                            "--keys",
                            "3",
                            "--autodispose",
                            "no",
                            "--start-seq",
                            std::to_string(first),
                            "--count",
                            std::to_string(last - first + 1),
                            "--wait-matched",
                            std::to_string(readers)});
}

TEST_CASE("of two daemons one serves a late reader, and the other takes over when it is killed",
          "[daemons][quick][cpu:5]") {
    for (const auto vendor : both_vendors) {
        World better(topics, settings(2));
        World worse(better.domain(), topics, settings(1));
        make_members(better, worse);
        worse.start_daemon();
        better.start_daemon();
        for (World* world : {&better, &worse}) {
            INFO(world->daemon().output());
            REQUIRE(world->daemon().wait_line("event=PeerServiceFound", patience).has_value());
        }
        const std::string topic = fmt::format("shared_{}", name(vendor));
        INFO(topic);
        const auto pub = start_publisher(better, vendor, topic, 2);
        REQUIRE(not_acknowledged(*pub) == "");
        meet(*pub, Fate::killed);

        CHECK(late_joins(better, topic) == "");
        better.kill_daemon();
        REQUIRE(worse.daemon().wait_line("event=PeerServiceLost", patience).has_value());
        CHECK(late_joins(worse, topic) == "");
        // It comes back, first as the one that waits.
        better.start_daemon();
        CHECK(late_joins(better, topic) == "");
        worse.kill_daemon();
        worse.start_daemon();
        CHECK(late_joins(worse, topic) == "");
        INFO(better.daemon().output() << worse.daemon().output());
        better.stop_daemon();
        worse.stop_daemon();
    }
}

TEST_CASE("a daemon that was away gets from the other what was published meanwhile", "[daemons]") {
    for (const auto vendor : both_vendors) {
        World better(topics, settings(2));
        World worse(better.domain(), topics, settings(1));
        make_members(better, worse);
        better.start_daemon();
        worse.start_daemon();
        for (World* world : {&better, &worse})
            REQUIRE(world->daemon().wait_line("event=PeerServiceFound", patience).has_value());
        const std::string topic = fmt::format("missed_{}", name(vendor));
        INFO(topic);
        const auto before = start_publisher(better, vendor, topic, 2, 1, 10);
        REQUIRE(not_acknowledged(*before) == "");
        meet(*before, Fate::ended);
        better.kill_daemon();
        const auto meanwhile = start_publisher(worse, vendor, topic, 1, 11);
        REQUIRE(not_acknowledged(*meanwhile) == "");
        meet(*meanwhile, Fate::ended);
        better.start_daemon();
        const auto until = std::chrono::steady_clock::now() + patience;
        while (kept_samples(better, topic) < samples && std::chrono::steady_clock::now() < until)
            std::this_thread::sleep_for(100ms);
        CHECK(kept_samples(better, topic) == samples);
        worse.stop_daemon();
        CHECK(late_joins(better, topic) == "");
        better.stop_daemon();
    }
}

TEST_CASE("readers that stay while two daemons come and go get nothing twice", "[daemons][cpu:5]") {
    World better(topics, settings(2));
    World worse(better.domain(), topics, settings(1));
    make_members(better, worse);
    better.start_daemon();
    worse.start_daemon();
    for (World* world : {&better, &worse})
        REQUIRE(world->daemon().wait_line("event=PeerServiceFound", patience).has_value());
    const auto pub = start_publisher(better, Vendor::cyclone, "stays_two", 2);
    REQUIRE(not_acknowledged(*pub) == "");
    meet(*pub, Fate::ended);
    std::vector<std::unique_ptr<test::Process>> staying;
    for (const auto vendor : both_vendors) {
        staying.push_back(better.subscriber(vendor,
                                            {"--topic",
                                             "stays_two",
                                             "--type",
                                             "keyed",
                                             "--durability",
                                             "transient_local",
                                             "--stay",
                                             "--expect",
                                             std::to_string(samples),
                                             "--timeout",
                                             "200"}));
    }
    for (auto& sub : staying) {
        INFO(sub->output());
        REQUIRE(sub->wait_line("COMPLETE", patience).has_value());
    }
    // Whoever comes now is served, and by then both daemons know what those that stay were given.
    CHECK(late_joins(better, "stays_two") == "");
    better.kill_daemon();
    better.start_daemon();
    worse.kill_daemon();
    worse.start_daemon();
    CHECK(late_joins(better, "stays_two") == "");
    better.kill_daemon();
    REQUIRE(worse.daemon().wait_line("event=PeerServiceLost", patience).has_value());
    CHECK(late_joins(better, "stays_two") == "");
    for (auto& sub : staying) {
        sub->write_line("exit");
        CHECK(flaws(*sub, samples) == "");
    }
    worse.stop_daemon();
}

// A robot whose nodes keep to it, and whose daemon does not.
void set_up(const Network& robot, World& world, const std::string& address) {
    robot.ip({"link", "set", "lo", "up"});
    robot.ip({"address", "add", address, "dev", "wifi"});
    robot.ip({"link", "set", "wifi", "up"});
    world.use_daemon_interfaces({});
    world.start_daemon_with(robot.entry());
    world.start_peers_with(robot.entry());
    world.start_daemon();
}

TEST_CASE("two robots whose daemons see each other and whose nodes do not: each serves its own",
          "[daemons][network][cpu:5]") {
    const std::string reason = no_networks();
    if (!reason.empty()) {
        test::skip_test("no network namespaces: " + reason);
        return;
    }
    const std::array<Network, 2> robots;
    connect(robots[0], "wifi", robots[1], "wifi");
    World one(topics, settings(2));
    World other(one.domain(), topics, settings(1));
    set_up(robots[0], one, "10.9.2.1/24");
    set_up(robots[1], other, "10.9.2.2/24");
    for (World* world : {&one, &other})
        REQUIRE(world->daemon().wait_line("event=PeerServiceFound", patience).has_value());
    for (const World* world : {&other, &one}) {
        for (const Vendor vendor : both_vendors) {
            const std::string topic = fmt::format("map_of_{}", name(vendor));
            CAPTURE(world == &one, topic);
            const auto pub = world->publisher(vendor,
                                              {"--topic",
                                               topic,
                                               "--type",
                                               "keyed",
                                               "--durability",
                                               "transient_local",
                                               "--count",
                                               std::to_string(samples)});
            REQUIRE(not_acknowledged(*pub) == "");
            meet(*pub, Fate::killed);
            CHECK(late_joins(*world, topic) == "");
        }
    }
    one.stop_daemon();
    other.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::several_daemons_test
