// Ten troubles that people have, brought about with stock peers. For each, one command names cause
// and cure (durabilityd-troubleshooting(7)).
#include "harness.hpp"
#include "networks.hpp"

#include "support/places.hpp"
#include "support/skip.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <filesystem>
#include <fstream>

namespace durability::interop::troubles_test {
namespace {

using test::Process;
namespace fs = std::filesystem;

std::unique_ptr<Process> writer(const World& world, const Words& more) {
    Words options{"--count", "3", "--wait-matched", "0", "--timeout", "120"};
    options.insert(options.end(), more.begin(), more.end());
    return world.publisher(Vendor::cyclone, options);
}

std::unique_ptr<Process> reader(const World& world, const Words& more) {
    Words options{"--stay", "--quiet", "--timeout", "120"};
    options.insert(options.end(), more.begin(), more.end());
    return world.subscriber(Vendor::fastdds, options);
}

// Without line ends: the screen is 80 columns wide.
std::string unbroken(std::string text) {
    for (std::size_t at = 0; (at = text.find('\n', at)) != std::string::npos;) {
        const std::size_t end = text.find_first_not_of(" \n", at);
        text.replace(at, (end == std::string::npos ? text.size() : end) - at, " ");
    }
    return text;
}

void check(const World& world, const Words& command, const Words& expected) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    std::string text;
    const auto says_all = [&] {
        text = unbroken(run_tool(world, command));
        return std::ranges::all_of(expected, [&](const std::string& part) {
            return text.find(part) != std::string::npos;
        });
    };
    bool found = says_all();
    while (!found && std::chrono::steady_clock::now() < deadline)
        found = says_all();
    INFO(fmt::format("durabilityctl {}\n{}", fmt::join(command, " "), text));
    CHECK(found);
}

const Words latched{"--durability", "transient_local"};

Words with(Words words, const Words& more) {
    words.insert(words.end(), more.begin(), more.end());
    return words;
}

TEST_CASE("trouble: readers and writers that do not fit, topics that are left out", "[explain]") {
    World world("  - { topic: /secret, serve: never }\n  - { topic: /* }\n");
    world.start_daemon();
    const auto plain = writer(world, with({"--topic", "rt/plain"}, latched));
    const auto hasty = reader(world, {"--topic", "rt/plain", "--durability", "volatile"});
    check(world, {"explain", "/plain"}, {"requests VOLATILE", "To do: to get history"});

    const auto left = writer(world, with({"--topic", "rt/part", "--partition", "left"}, latched));
    const auto right = reader(world, with({"--topic", "rt/part", "--partition", "right"}, latched));
    check(world,
          {"explain", "/part"},
          {"partition: offered \"left\", requested \"right\"",
           "To do: put both into a common partition"});

    const auto live = writer(world, {"--topic", "rt/live", "--durability", "volatile"});
    check(
        world, {"explain", "/live"}, {"the writer offers VOLATILE", "To do: let the writer offer"});

    const auto secret = writer(world, with({"--topic", "rt/secret"}, latched));
    check(world, {"explain", "/secret"}, {"says serve: never", "To do: change that rule"});
    check(world, {}, {"/secret", "not kept"});

    const auto keyed = writer(world, with({"--topic", "rt/typed", "--type", "keyed"}, latched));
    const auto other = reader(world, with({"--topic", "rt/typed", "--type", "unkeyed"}, latched));
    check(world, {"explain", "/typed"}, {"type: offered", "To do: "});
    world.stop_daemon();
}

TEST_CASE("trouble: two daemons, on one directory and in one domain", "[explain]") {
    const std::string rules = "  - { topic: /* }\n";
    World better(rules, "replay: { priority: 2 }\n");
    World worse(better.domain(), rules, "replay: { priority: 1 }\n");
    better.start_daemon();
    const auto second = better.launch_daemon();
    REQUIRE(second->wait(patience).has_value());
    CHECK_THAT(second->output(), Catch::Contains("held by process"));

    worse.start_daemon();
    const auto map = writer(worse, with({"--topic", "rt/map"}, latched));
    check(worse, {"explain", "/map"}, {"Late readers are served by the daemon on host"});
    worse.stop_daemon();
    better.stop_daemon();
}

TEST_CASE("trouble: a full disk", "[explain]") {
    const std::string rules = "  - { topic: /map, storage: disk }\n";
    // More than any disk has.
    World world(rules, "limits: { reserve_disk: 1000TiB }\n");
    world.start_daemon();
    {
        const auto map = writer(world, with({"--topic", "rt/map"}, latched));
        check(world,
              {},
              {"Needs attention",
               "/map: writing to the disk fails",
               "limits.reserve_disk",
               "To do: free space"});
    }
    world.stop_daemon();
}

TEST_CASE("trouble: a damaged store", "[explain]") {
    World world("  - { topic: /map, storage: disk }\n");
    world.start_daemon();
    const auto map = writer(world, with({"--topic", "rt/map", "--wait-matched", "1"}, latched));
    REQUIRE(not_acknowledged(*map) == "");
    meet(*map, Fate::ended);
    world.stop_daemon();
    for (const auto& entry : fs::recursive_directory_iterator(world.state_directory())) {
        if (entry.path().extension() != ".log") continue;
        std::fstream file(entry.path(), std::ios::in | std::ios::out | std::ios::binary);
        file.seekp(100);
        file.put('\xff');
    }
    world.start_daemon();
    check(world,
          {},
          {"/map: 1 file of the topic was damaged, so samples are missing",
           "To do: stop the daemon and run 'sudo durabilityctl repair'"});
    world.stop_daemon();
}

TEST_CASE("trouble: another domain, another interface", "[explain][network]") {
    World world("  - { topic: /* }\n");
    const World elsewhere;
    world.start_daemon();
    const auto map = writer(elsewhere, with({"--topic", "rt/map"}, latched));
    check(world,
          {},
          {fmt::format("A program on this machine uses DDS domain {}", elsewhere.domain()),
           fmt::format("To do: add `--domain {}`", elsewhere.domain())});
    world.stop_daemon();

    const std::string reason = no_networks();
    if (!reason.empty()) {
        test::skip_test("no network namespaces: " + reason);
        return;
    }
    const Network robot;
    const Network field;
    connect(robot, "wifi", field, "wifi");
    robot.ip({"link", "set", "lo", "up"});
    for (const auto& [network, address] :
         {std::pair{&robot, "10.9.3.1/24"}, std::pair{&field, "10.9.3.2/24"}}) {
        network->ip({"address", "add", address, "dev", "wifi"});
        network->ip({"link", "set", "wifi", "up"});
    }
    world.start_daemon_with(robot.entry());  // which uses lo only
    world.start_peers_with(field.entry());
    world.start_daemon();
    const auto far = writer(world, with({"--topic", "rt/map", "--address", "10.9.3.2"}, latched));
    check(world,
          {"explain", "/map"},
          {"no other process has been discovered at 127.0.0.1", "name it in network.interfaces"});
    world.stop_daemon();
}

}  // namespace
}  // namespace durability::interop::troubles_test
