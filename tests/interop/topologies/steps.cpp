#include "steps.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <thread>

namespace durability::interop::topologies {
namespace {

Words latched_map() {
    return {"--topic", "map", "--durability", "transient_local", "--history", "keep_all"};
}

// For conditions that start a process each time.
template <class Condition>
bool poll_slowly(Condition condition) {
    const auto is_met = [&] {
        if (condition()) return true;
        std::this_thread::sleep_for(100ms);
        return false;
    };
    return test::wait_until(is_met, longest_wait);
}

}  // namespace

Words operator+(Words left, const Words& right) {
    left.insert(left.end(), right.begin(), right.end());
    return left;
}

Peer publish(const World& world, const Words& options, int count, int first) {
    const std::uint64_t before = kept_samples(world, "map");
    Peer publisher = world.publisher(
        Vendor::fastdds,
        latched_map() + options +
            Words{"--count", std::to_string(count), "--start-seq", std::to_string(first)});
    const bool is_acknowledged = publisher->wait_line("ACKED ", longest_wait).has_value();
    INFO(publisher->output() << world.daemon().output());
    REQUIRE(is_acknowledged);
    await_kept(world, before + static_cast<std::uint64_t>(count));
    return publisher;
}

Peer subscribe(const World& world, const Words& options) {
    return world.subscriber(Vendor::fastdds, latched_map() + options + Words{"--stay"});
}

void await_samples(test::Process& subscriber, std::size_t count) {
    const auto has_all = [&] {
        const auto is_sample = [](const std::string& line) { return line.starts_with("SAMPLE "); };
        return static_cast<std::size_t>(std::ranges::count_if(subscriber.lines(), is_sample)) >=
               count;
    };
    const bool arrived = test::wait_until(has_all, longest_wait);
    INFO(subscriber.output());
    REQUIRE(arrived);
}

void expect_exactly(test::Process& subscriber, std::size_t count) {
    await_samples(subscriber, count);
    std::this_thread::sleep_for(500ms);
    subscriber.write_line("exit");
    const std::vector<Summary> found = summaries(subscriber);
    INFO(subscriber.output());
    REQUIRE(found.size() == 1);
    CHECK(found[0].valid == count);
    CHECK(found[0].duplicates == 0);
    CHECK(found[0].bad == 0);
}

void await_kept(const World& world, std::uint64_t count, const std::string& topic) {
    poll_slowly([&] { return kept_samples(world, topic) >= count; });
    INFO(world.daemon().output());
    REQUIRE(kept_samples(world, topic) == count);
}

void await_log(const World& world, const std::string& text, std::size_t from) {
    const bool is_logged = world.daemon().wait_line(text, longest_wait, from).has_value();
    INFO(text << " is missing in\n" << world.daemon().output());
    REQUIRE(is_logged);
}

void await_output(const World& world, const Words& command, const std::string& text) {
    std::string output;
    poll_slowly([&] {
        output = run_tool(world, command);
        return output.find(text) != std::string::npos;
    });
    INFO(text << " is missing in\n" << output << world.daemon().output());
    REQUIRE(output.find(text) != std::string::npos);
}

void link(const Network& one,
          const Network& two,
          const std::string& name,
          const std::string& subnet) {
    connect(one, name, two, name);
    for (const auto& [network, host] : {std::pair{&one, ".1/24"}, {&two, ".2/24"}}) {
        network->ip({"link", "set", "lo", "up"});
        network->ip({"address", "add", subnet + host, "dev", name});
        network->ip({"link", "set", name, "up"});
    }
    // Fast DDS ignores an interface until the kernel reports its carrier.
    for (const Network* network : {&one, &two}) {
        REQUIRE(poll_slowly([&] {
            return network->ip({"link", "show", name}).find("state UP") != std::string::npos;
        }));
    }
}

}  // namespace durability::interop::topologies
