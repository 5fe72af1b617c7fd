// The daemon sends a reader each sample at most once, and nothing that its node has replaced.
#include "interop/sample_line.hpp"
#include "scenario.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace durability::interop::no_harm::sent_once_test {
namespace {

void run_tool_ten_times(std::string_view rules) {
    for_each_vendor([&](Site& site, Vendor vendor) {
        constexpr std::uint32_t runs = 10;
        site.robot.start_daemon(rules);
        Words subscription = match_by_type_name();
        subscription.insert(subscription.end(),
                            {"--topic", "order", "--durability", "transient_local", "--stay"});
        const auto reader = site.remote.subscriber(vendor, subscription);
        outlast_daemon_startup();
        for (std::uint32_t run = 1; run <= runs; ++run) {
            Words options{"--topic", "order", "--durability", "persistent", "--autodispose", "no"};
            options.insert(options.end(), {"--wait-matched", "2", "--count", "1"});
            options.insert(options.end(), {"--start-seq", std::to_string(run)});
            const auto tool = site.robot.publisher(Vendor::cyclone, options);
            expect(not_acknowledged(*tool).empty(), "the tool's sample is acknowledged");
            meet(*tool, Fate::ended);
        }
        site.robot.await_live_writers("order", 0);
        await([&] { return has_settled(site.robot.world(), "order"); }, "the daemon is done");
        watch();
        std::vector<std::uint32_t> all;
        std::vector<std::uint32_t> replayed;
        for (const SampleLine& sample : sample_lines(*reader)) {
            if (sample.has_value) all.push_back(sample.number);
            if (sample.has_value && sample.is_from_daemon()) replayed.push_back(sample.number);
        }
        expect(std::set(all.begin(), all.end()).size() == runs,
               fmt::format("every sample, but got {}", all));
        expect(std::set(replayed.begin(), replayed.end()).size() == replayed.size(),
               fmt::format("each sample at most once, but the daemon sent {}", replayed));
    });
}

TEST_CASE("a remote reader gets each value of a tool at most once from the daemon", "[once]") {
    run_tool_ten_times("");
}

TEST_CASE("a remote reader gets each log entry of a tool at most once from the daemon", "[once]") {
    run_tool_ten_times("  - {topic: order, contract: {history: keep_all}}\n");
}

TEST_CASE("a node that restarts while the daemon is down replaces its part at once", "[parts]") {
    for_each_vendor([](Site& site, Vendor vendor) {
        Host& robot = site.robot;
        robot.start_daemon("  - {topic: /markers, each_node: true}\n");
        latch_and_end(robot, {robot, vendor, "lift"}, "/markers", "up", Fate::ended);
        Node old(robot, vendor, "door");
        old.latch_acknowledged("/markers", "open");
        robot.await_output({"writers", "/markers"}, "/door");
        robot.world().stop_daemon();
        old.end(Fate::killed);
        Node door(robot, vendor, "door");
        door.latch("/markers", "closed");
        robot.world().start_daemon();
        robot.await_stored("/markers", "closed");
        expect_late_subscribers(robot, {{"/markers", {"up", "closed"}}});
    });
}

}  // namespace
}  // namespace durability::interop::no_harm::sent_once_test
