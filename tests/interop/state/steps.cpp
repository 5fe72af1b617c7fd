#include "steps.hpp"

#include "interop/sample_line.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::interop::state {
namespace {

// Waits until the daemon's answer contains none of `parts`.
void await_absence(const World& world, const Words& command, const Words& parts) {
    std::string answer;
    const auto is_absent = [&] {
        answer = ask_daemon(world, command);
        return std::ranges::none_of(
            parts, [&](const std::string& part) { return answer.find(part) != std::string::npos; });
    };
    const bool has_ended = test::wait_until(is_absent, patience);
    INFO(answer);
    REQUIRE(has_ended);
}

}  // namespace

Words operator+(Words first, const Words& second) {
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

Taken taken_by(const test::Process& subscriber) {
    Taken taken;
    std::map<std::uint32_t, std::string> states;
    for (const SampleLine& sample : sample_lines(subscriber)) {
        states[sample.key] = sample.state;
        if (!sample.has_value) continue;
        if (!sample.is_intact) FAIL("sample " << sample.number << " is damaged");
        taken.values[sample.key].push_back(sample.number);
    }
    Words rows;
    for (const auto& [key, state] : states) {
        const auto values = taken.values.find(key);
        Words cells;
        if (values != taken.values.end()) cells.push_back(std::to_string(values->second.back()));
        if (state != "alive") cells.push_back(state);
        rows.push_back(fmt::format("{}={}", key, fmt::join(cells, ",")));
    }
    taken.table = fmt::to_string(fmt::join(rows, " "));
    return taken;
}

void await_value(const test::Process& reader, std::uint32_t key, std::uint32_t value) {
    const auto has_arrived = [&] {
        return std::ranges::count(taken_by(reader).values[key], value) > 0;
    };
    REQUIRE(test::wait_until(has_arrived, patience));
}

Peer publish(const World& world, Vendor vendor, const Words& options) {
    Peer publisher = world.publisher(vendor, options);
    REQUIRE(not_acknowledged(*publisher).empty());
    return publisher;
}

void operate(test::Process& publisher, const std::string& ops) {
    const std::size_t from = publisher.line_count();
    publisher.write_line("ops " + ops);
    publisher.write_line("wait_acks");
    REQUIRE(publisher.wait_line("ACKED ", patience, from));
}

void write_unacknowledged(test::Process& publisher, const std::string& ops) {
    const std::size_t from = publisher.line_count();
    publisher.write_line("ops " + ops);
    REQUIRE(publisher.wait_line("WRITTEN ", patience, from));
}

void end_last_writer(const World& world,
                     test::Process& publisher,
                     const std::string& topic,
                     Fate fate) {
    meet(publisher, fate);
    await_absence(world, {"writers", topic}, {"\"alive\":true"});
}

Peer join(const World& world, Vendor vendor, const std::string& topic, const Words& options) {
    const Words late{"--topic", topic, "--durability", "transient_local", "--stay"};
    return world.subscriber(vendor, late + options);
}

Taken leave_when_served(const World& world, test::Process& subscriber, const std::string& topic) {
    REQUIRE(await_served(world, topic, 1));
    await_absence(world, {"readers", topic}, {"waiting", "replaying", "still checking"});
    subscriber.write_line("exit");
    REQUIRE(subscriber.wait(patience));
    await_absence(world, {"readers", topic}, {"\"guid\""});
    return taken_by(subscriber);
}

void check_late_readers(const World& world,
                        const std::string& topic,
                        const Words& options,
                        const std::string& table) {
    for (const Vendor vendor : both_vendors) {
        const Peer reader = join(world, vendor, topic, options);
        const Taken taken = leave_when_served(world, *reader, topic);
        INFO(name(vendor) << " reads " << topic << ":\n" << reader->output());
        CHECK(taken.table == table);
    }
}

void check_output(const World& world, const Words& command, const Words& parts) {
    const std::string output = run_tool_until(world, command, parts);
    for (const std::string& part : parts)
        CHECK_THAT(output, Catch::Contains(part));
}

void check_event(const World& world, const std::string& event, const Words& parts) {
    const auto line = world.daemon().wait_line("event=" + event, patience);
    INFO(world.daemon().output());
    REQUIRE(line);
    for (const std::string& part : parts)
        CHECK_THAT(line.value_or(""), Catch::Contains(part));
}

}  // namespace durability::interop::state
