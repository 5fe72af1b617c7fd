// What a release stored is listed and served whole, and gives way to newer values.
#include "released.hpp"

#include "base/sha256.hpp"
#include "support/file_content.hpp"
#include "support/hex.hpp"
#include "support/places.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>
#include <regex>
#include <sstream>

namespace stores_test {

using namespace durability;
using namespace durability::interop;

namespace {

Lines dumped(const World& world, const std::string& topic) {
    Lines lines;
    std::istringstream output(run_tool(world, {"dump", topic}));
    for (std::string line; std::getline(output, line);) {
        if (!line.starts_with('{')) continue;  // a note on stderr
        const auto sample = nlohmann::json::parse(line);
        lines.insert(
            fmt::format("stored {} writer={} number={} operation={} key_hash={} source_time_ns={} "
                        "size={} sha256={:.16}",
                        topic,
                        sample.value("writer", ""),
                        sample.at("number").dump(),
                        sample.value("operation", ""),
                        sample.value("key_hash", "None"),
                        sample.at("source_time_ns").dump(),
                        sample.at("size").dump(),
                        to_hex(sha256(test::from_hex(sample.value("payload", ""))))));
    }
    return lines;
}

std::map<std::string, Lines> by_topic(const Lines& lines) {
    std::map<std::string, Lines> topics;
    for (const std::string& line : lines)
        topics[split_words(line).at(1)].insert(line);
    return topics;
}

void check_stored(const World& world, const Lines& expected) {
    for (const auto& [topic, lines] : by_topic(expected))
        CHECK(dumped(world, topic) == lines);
}

void check_served(const World& world, const Lines& expected) {
    std::map<std::string, test::Process> readers;
    for (const std::string& line : expected)
        readers.try_emplace(
            line,
            test::Launch{test::program_path("released_reader"), {split_words(line).at(1)}, {}});
    for (auto& entry : readers) {
        const std::string& line = entry.first;
        test::Process& reader = entry.second;
        REQUIRE(await_served(world, split_words(line).at(1), 1));
        std::string received;
        // Cyclone DDS may acknowledge a sample before the application can take it.
        const bool is_as_expected = test::wait_until(
            [&] {
                const std::size_t from = reader.line_count();
                reader.write_line("");
                received = reader.wait_line("served ", patience, from).value_or(reader.output());
                return received == line;
            },
            30s);
        CAPTURE(line, received);
        CHECK(is_as_expected);
        reader.close_stdin();
    }
    for (auto& [line, reader] : readers)
        REQUIRE(reader.wait(patience));
}

}  // namespace

TEST_CASE("the stores of all releases are dumped and served whole") {
    const std::string store = GENERATE("b994c7c/store-sigterm",
                                       "b994c7c/store-sigkill",
                                       "abe10f1/store-sigterm",
                                       "abe10f1/store-sigkill",
                                       "a78d4b3/store-sigterm",
                                       "a78d4b3/store-sigkill",
                                       "04dbdaa/store-sigterm",
                                       "04dbdaa/store-sigkill");
    CAPTURE(store);
    ReleasedWorld world(store);
    world.start_daemon();
    check_served(world, released_lines(store + ".txt", "served "));
    check_stored(world, released_lines(store + ".txt", "stored "));
    world.stop_daemon();
}

TEST_CASE("the file that a release exported is imported whole") {
    // An import gives the samples new writers and sequence numbers.
    const auto without_writers = [](const Lines& lines) {
        static const std::regex identity(" writer=[^ ]* number=[0-9]*");
        Lines rest;
        for (const std::string& line : lines)
            rest.insert(std::regex_replace(line, identity, ""));
        return rest;
    };
    World world(0, "", test::content_of(test::source_path("tests/released/store.yaml")));
    world.start_daemon();
    INFO(run_tool(world, {"import", test::source_path("tests/released/04dbdaa/export.mcap")}));
    const std::string record = "04dbdaa/store-sigterm.txt";
    for (const auto& [topic, lines] : by_topic(released_lines(record, "stored ")))
        CHECK(without_writers(dumped(world, topic)) == without_writers(lines));
    check_served(world, released_lines(record, "served "));
    world.stop_daemon();
}

TEST_CASE("a new map replaces the one that a release stored") {
    const std::string store = GENERATE("b994c7c/store-sigkill", "abe10f1/store-sigkill");
    const Vendor vendor = GENERATE(Vendor::cyclone, Vendor::fastdds);
    const std::string rule = GENERATE("rt/map", "/map");  // the ROS name implies scope `node`
    CAPTURE(store, name(vendor), rule);
    ReleasedWorld world(store);
    world.configure(fmt::format("  - {{ topic: {}, serve: transient_local, storage: disk, "
                                "contract: {{ depth: 1 }} }}\n",
                                rule),
                    "");
    world.start_daemon();
    const auto server =
        publish(world,
                vendor,
                "--topic rt/map --type unkeyed --type-name peers::Plain --type-information no "
                "--node /map_server --history keep_last:1 --autodispose no --count 1");
    // peers::Plain reads the publisher's id 0 and number 1 as one 64-bit number.
    const Lines new_map{fmt::format("served rt/map 1 0:{} disposed=[]", 1ULL << 32U)};
    check_served(world, new_map);
    meet(*server, Fate::ended);
    world.stop_daemon();
    world.start_daemon();
    check_served(world, new_map);
    world.stop_daemon();
}

}  // namespace stores_test
