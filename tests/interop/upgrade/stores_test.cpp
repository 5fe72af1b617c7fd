// What a release stored is listed and served whole, and gives way to newer values.
#include "released.hpp"

#include "base/sha256.hpp"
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

Lines dumped(const World& world, const std::string& topic, const std::string& options = "") {
    Lines lines;
    std::istringstream output(run_tool(world, split_words("dump " + topic + options)));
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

Lines listed_versions(const World& world, const std::string& topic) {
    const auto flag = [](const nlohmann::json& value) { return value == true ? "True" : "False"; };
    const auto reply = nlohmann::json::parse(ask_daemon(world, {"history", topic}));
    Lines lines;
    for (const auto& version : reply.at("histories").at(0).at("versions")) {
        const std::string number = version.at("number").dump();
        for (const std::string& sample : dumped(world, topic, " --version " + number))
            lines.insert(fmt::format("version {} {} pinned={} current={} written_ns={}{}",
                                     topic,
                                     number,
                                     flag(version.at("pinned")),
                                     flag(version.at("current")),
                                     version.at("written_ns").dump(),
                                     sample.substr(sample.find(" writer="))));
    }
    return lines;
}

Lines ended_writers(const World& world, const std::string& topic) {
    const auto reply = nlohmann::json::parse(ask_daemon(world, {"writers", topic}));
    Lines lines;
    for (const auto& writer : reply.at("writers")) {
        // A replaced writer is still listed, without samples and without an end.
        if (!writer.contains("end") && writer.at("retained_samples") == 0) continue;
        lines.insert(fmt::format("ended {} writer={} end={} served={}",
                                 topic,
                                 writer.value("guid", ""),
                                 writer.value("end", ""),
                                 writer.value("served", false) ? "True" : "None"));
    }
    return lines;
}

Lines topic_states(const World& world, const std::string& topic) {
    const auto reply = nlohmann::json::parse(ask_daemon(world, {"show", topic}));
    Lines lines;
    for (const auto& group : reply.at("shown"))
        lines.insert(fmt::format("state {} {}", topic, group.value("state", "")));
    return lines;
}

}  // namespace

TEST_CASE("the stores of all releases are dumped and served whole", "[cpu:50]") {
    const std::string store = GENERATE("b994c7c/store-sigterm",
                                       "b994c7c/store-sigkill",
                                       "abe10f1/store-sigterm",
                                       "abe10f1/store-sigkill",
                                       "a78d4b3/store-sigterm",
                                       "a78d4b3/store-sigkill",
                                       "04dbdaa/store-sigterm",
                                       "04dbdaa/store-sigkill",
                                       "fe44bb8/store-sigterm",
                                       "fe44bb8/store-sigkill",
                                       "8b536544/store-sigterm",
                                       "8b536544/store-sigkill",
                                       "bcd11f60/store-sigterm",
                                       "bcd11f60/store-sigkill");
    CAPTURE(store);
    ReleasedWorld world(store);
    world.start_daemon();
    check_served(world, released_lines(store + ".txt", "served "));
    check_stored(world, released_lines(store + ".txt", "stored "));
    const bool has_states = store.starts_with("8b536544") || store.starts_with("bcd11f60");
    if (has_states || store.starts_with("fe44bb8")) {
        for (const auto& [topic, lines] : by_topic(released_lines(store + ".txt", "version ")))
            CHECK(listed_versions(world, topic) == lines);
        for (const auto& [topic, lines] : by_topic(released_lines(store + ".txt", "ended ")))
            CHECK(ended_writers(world, topic) == lines);
    }
    if (has_states) {
        for (const auto& [topic, lines] : by_topic(released_lines(store + ".txt", "state ")))
            CHECK(topic_states(world, topic) == lines);
    }
    world.stop_daemon();
}

TEST_CASE("the file that a release exported is imported whole", "[cpu:50]") {
    // An import gives the samples new writers and sequence numbers.
    const auto without_writers = [](const Lines& lines) {
        static const std::regex identity(" writer=[^ ]* number=[0-9]*");
        Lines rest;
        for (const std::string& line : lines)
            rest.insert(std::regex_replace(line, identity, ""));
        return rest;
    };
    const std::string release = GENERATE("04dbdaa", "fe44bb8", "8b536544");
    CAPTURE(release);
    // Without the rules for crash cover, under which an import is refused.
    World world(0, "", released_config("04dbdaa"));
    world.start_daemon();
    INFO(run_tool(world,
                  {"import", test::source_path("tests/released/" + release + "/export.mcap")}));
    const std::string record = release + "/store-sigterm.txt";
    for (const auto& [topic, lines] : by_topic(released_lines(record, "stored ")))
        CHECK(without_writers(dumped(world, topic)) == without_writers(lines));
    Lines served = released_lines(record, "served ");
    std::erase_if(served, [](const std::string& line) { return split_words(line).at(2) == "0"; });
    check_served(world, served);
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
