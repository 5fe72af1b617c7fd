// What an operator asks of a running daemon, on a store that holds something.
#include "house.hpp"

#include "base/unique_fd.hpp"
#include "control/client.hpp"
#include "support/prepared_store.hpp"

#include <csignal>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include <sys/socket.h>
#include <sys/un.h>

namespace operator_test {

using namespace durability;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

// What the daemon says of its topics once `condition` is true of it, or when patience ends: while
// its store is busy it says what was.
template <class Condition>
std::vector<TopicStatus> topics_once(const std::string& socket, Condition condition) {
    std::vector<TopicStatus> topics;
    std::ignore = wait_until(
        [&] {
            const auto reply = control::ask<ServiceStatus>(socket, {control::Command::topics});
            if (!reply) FAIL(reply.error().text());
            topics = reply->data.domains.at(0).topics;
            return condition(topics);
        },
        patience);
    return topics;
}

// How many samples of all topics are kept, once there are `expected`.
std::uint64_t retained(const std::string& socket, std::uint64_t expected) {
    const auto total = [](const std::vector<TopicStatus>& topics) {
        std::uint64_t samples = 0;
        for (const TopicStatus& one : topics)
            samples += one.retained_samples;
        return samples;
    };
    return total(
        topics_once(socket, [&](const auto& topics) { return total(topics) == expected; }));
}

}  // namespace

TEST_CASE("samples that are purged over the socket are gone, also after a restart") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/map", true, 50}, 10, true);
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/map", true, 50, "left"}, 4);
    const auto socket = house.path("run/control.sock");
    auto daemon = house.serving();
    REQUIRE(retained(socket, 24) == 24);

    const auto one = run_tool({"purge",
                               "rt/map",
                               "--writer",
                               to_string(prepared_writer(2)),
                               "--instance",
                               to_hex(prepared_key(1)),
                               "--socket",
                               socket});
    CHECK(one.status == 0);
    CHECK_THAT(one.output, Contains("5 samples of /map in 2 groups removed"));
    CHECK(retained(socket, 19) == 19);
    const auto nobody = run_tool(
        {"purge", "rt/map", "--writer", to_string(prepared_writer(9)), "--socket", socket});
    CHECK(nobody.status == 0);
    CHECK_THAT(nobody.output, Contains("0 samples") && Contains("has no writer"));
    const auto nothing =
        run_tool({"purge", "rt/map", "--instance", to_hex(prepared_key(7)), "--socket", socket});
    CHECK(nothing.status == 0);
    CHECK_THAT(nothing.output, Contains("0 samples") && Contains("nothing is kept of instance"));
    const auto unknown = run_tool({"purge", "rt/nap", "--socket", socket});
    CHECK(unknown.status == 69);
    CHECK_THAT(unknown.output, Contains("no such topic") && !Contains("is durabilityd running?"));
    const auto elsewhere = run_tool({"purge", "rt/map", "-d", "5", "--socket", socket});
    CHECK(elsewhere.status == 69);
    CHECK_THAT(elsewhere.output, Contains("this daemon serves domain 0"));

    // A store that a daemon uses is not touched from outside.
    const auto outside = run_tool({"purge", "rt/map", "--state-dir", house.path("state")});
    CHECK(outside.status == 75);
    CHECK_THAT(outside.output,
               Contains(house.path("state/0")) && Contains(std::to_string(daemon->pid())) &&
                   Contains("leave out --state-dir"));

    daemon->kill(SIGKILL);
    CHECK(exit_of(*daemon) == 1'000 + SIGKILL);
    daemon = house.serving();
    CHECK(retained(socket, 19) == 19);
    CHECK(run_tool({"purge", "rt/map", "--socket", socket}).status == 0);
    CHECK(retained(socket, 0) == 0);
}

TEST_CASE("compact gives back what samples that are not kept hold, and says how much") {
    const House house;
    prepare_store(
        house.path("state"), house.path("run"), 0, {"rt/map", false, 2}, 100, false, 4'000);
    const auto socket = house.path("run/control.sock");
    const auto daemon = house.serving();
    const auto before = topics_once(socket, [](const auto& topics) {
        return !topics.empty() && topics.front().dead_bytes > 350'000;
    });
    REQUIRE(!before.empty());
    REQUIRE(before.front().dead_bytes > 350'000);

    const auto done = run_tool({"compact", "--json", "--progress", "--socket", socket});
    INFO(done.output);
    CHECK(done.status == 0);
    const auto after = topics_once(socket, [](const auto& topics) {
        return topics.front().dead_bytes == 0 && topics.front().compacting == 0;
    });
    const TopicStatus& topic = after.front();
    CHECK(topic.dead_bytes == 0);
    CHECK(topic.compacting == 0);
    CHECK(topic.retained_samples == 2);
    CHECK_THAT(done.output,
               Contains("\"given_back_bytes\":" +
                        std::to_string(before.front().disk_bytes - topic.disk_bytes)));
    const auto again = run_tool({"compact", "rt/map", "--socket", socket});
    CHECK(again.status == 0);
    CHECK_THAT(again.output, Contains("0 B freed"));
    CHECK(run_tool({"compact", "rt/nap", "--socket", socket}).status == 69);
}

TEST_CASE("a client that leaves before its answer leaves the daemon unharmed") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/map", false, 50}, 10);
    const auto path = house.path("run/control.sock");
    const auto daemon = house.serving();
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    for (int i = 0; i < 20; ++i) {
        const UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
        REQUIRE(::connect(socket.get(),
                          reinterpret_cast<const sockaddr*>(&address),
                          sizeof address) == 0);
        const std::string line = "{\"command\":\"purge\",\"topic\":\"rt/map\"}\n";
        REQUIRE(::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL) > 0);
    }
    // Sixteen clients at once are served; those that have gone make room.
    Result<control::StatusReply> reply =
        control::ask<ServiceStatus>(path, {control::Command::topics});
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while ((!reply || reply->data.domains.at(0).topics.at(0).retained_samples > 0) &&
           std::chrono::steady_clock::now() < deadline) {
        reply = control::ask<ServiceStatus>(path, {control::Command::topics});
    }
    REQUIRE(reply.has_value());
    CHECK(reply->data.domains.at(0).topics.at(0).retained_samples == 0);
    CHECK(exit_after_sigterm(*daemon) == 0);
}

TEST_CASE("status names the sync mode, writers how far each of them is safe") {
    const House house;
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/map", false, 2}, 5);
    const auto file = house.write("d.yaml", "store:\n  sync: 100ms\n");
    const auto socket = house.path("run/control.sock");
    const auto daemon = house.serving({"--config", file});
    CHECK_THAT(
        run_tool({"status", "--wide", "--socket", socket}).output,
        Contains("sync interval 100ms") && Contains("0 samples received and not yet synced"));
    CHECK_THAT(run_tool({"status", "--json", "--socket", socket}).output,
               Contains("\"sync\":\"interval\",\"sync_interval_ns\":100000000"));
    CHECK_THAT(run_tool({"writers", "--json", "--socket", socket}).output,
               Contains("\"received\":5,\"appended\":5,\"synced\":5,\"committed\":5"));
    CHECK_THAT(run_tool({"writers", "--wide", "--socket", socket}).output,
               Contains("RECEIVED") && Contains("APPENDED") && Contains("SYNCED"));
}

TEST_CASE("explain tells what is kept of a topic, and under which rule") {
    const House house;
    PreparedTopic map{"rt/map", true, 50, "left"};
    map.described = true;
    prepare_store(house.path("state"), house.path("run"), 0, map, 4, false, 16);
    prepare_store(house.path("state"), house.path("run"), 0, {"rt/secret"}, 2);
    const auto file = house.write("d.yaml",
                                  "topics:\n  - { topic: rt/secret, serve: never }\n  - { topic: "
                                  "rt/m*, contract: { depth: 9 } }\n");
    const auto socket = house.path("run/control.sock");
    const auto daemon = house.serving({"--config", file});

    const auto one = run_tool({"explain", "rt/map", "--socket", socket});
    INFO(one.output);
    CHECK(one.status == 0);
    CHECK_THAT(one.output,
               Contains("/map in domain 0\n") && Contains("ok: PERSISTENT, type Map") &&
                   Contains("partition \"left\"") && Contains("4 samples kept (disk)") &&
                   Contains("rule " + file + ":3") && Contains("its description is known") &&
                   Contains("the description of its type") && Contains("No writer is running.") &&
                   Contains("No reader is running."));
    const auto secret = run_tool({"explain", "rt/secret", "-d", "0", "--socket", socket});
    CHECK(secret.status == 0);
    CHECK_THAT(secret.output,
               Contains("stored: PERSISTENT") && Contains("2 samples kept") &&
                   Contains("the rule at " + file + ":2 says serve: never") &&
                   Contains("To do: change that rule"));
    const auto json = run_tool({"explain", "rt/map", "--json", "--socket", socket});
    CHECK_THAT(json.output,
               Contains("{\"explained\":[{\"domain\":0,\"topic\":\"rt/map\",\"groups\":[{") &&
                   Contains("\"state\":\"ok\"") && Contains("\"rule\":\"" + file + ":3\""));

    const auto ros = run_tool({"explain", "/map", "--socket", socket});
    CHECK(ros.status == 0);
    CHECK_THAT(ros.output, Contains("/map in domain 0\n"));
    const auto near = run_tool({"explain", "/mep", "--socket", socket});
    CHECK(near.status == 69);
    CHECK_THAT(near.output,
               Contains("explain /mep: the topic has no writer and no reader") &&
                   Contains("\nIn domain 0, no other process has been discovered at 127.0.0.1") &&
                   Contains("did you mean /map?") && !Contains("is durabilityd running?"));
    CHECK_THAT(run_tool({"explain", "wide_of_the_mark", "--socket", socket}).output,
               Contains("nothing is kept") && !Contains("did you mean"));
    CHECK_THAT(
        run_tool({"status", "--socket", socket}).output,
        Contains("Idle: the daemon sees no node in domain 0") && !Contains("Needs attention"));
    CHECK(run_tool({"explain", "rt/map", "-d", "9", "--socket", socket}).status == 69);
    CHECK_THAT(run_tool({"readers", "rt/map", "--socket", socket}).output,
               Contains("'sudo durabilityctl explain rt/map' says why"));
}

}  // namespace operator_test
