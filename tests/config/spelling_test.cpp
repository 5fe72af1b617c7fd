// Files as people write them, and files that are far too large.
#include "config/loading.hpp"
#include "config/rule_lookup.hpp"
#include "model/fleet_names.hpp"
#include "support/file_content.hpp"
#include "support/places.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

namespace spelling_test {

using namespace durability;
using namespace durability::config;
using namespace durability::test;
using namespace std::chrono_literals;
using Catch::Contains;

TEST_CASE("durations have fractions, spaces, long units and several terms") {
    const std::string option = "default_contract:\n  cleanup_delay: ";
    const std::map<std::string, std::chrono::nanoseconds> values{
        {"10 s", 10s},
        {"1.5s", 1500ms},
        {"10sec", 10s},
        {"1h30min", 90min},
        {"1h 05m", 65min},
        {"2 Days", 48h},
        {".1s", 100ms},
        {"Infinite", std::chrono::nanoseconds::max()}};
    for (const auto& [text, value] : values)
        CHECK(accepted(option + text).config.default_contract.cleanup_delay == value);
    const std::map<std::string, std::string> reasons{{"10", "needs a unit"},
                                                     {"1h30", "needs a unit"},
                                                     {"1M", "months"},
                                                     {"1,5s", "comma"},
                                                     {"1s1s", "once"},
                                                     {"-1s", "positive"},
                                                     {"106751d24h", "too large"},
                                                     {"s", "not a duration"}};
    for (const auto& [text, reason] : reasons)
        CHECK_THAT(refusal_of(option + text), Contains(reason));
}

TEST_CASE("sizes have decimal and binary units") {
    const std::string option = "replay:\n  max_rate: ";
    const std::map<std::string, std::uint64_t> values{{"500MB", 500'000'000},
                                                      {"1.5GiB", 3U << 29U},
                                                      {"2 GiB", 2U << 30U},
                                                      {"2kb", 2'000},
                                                      {"1MiB/s", 1U << 20U},
                                                      {"UNLIMITED", unlimited}};
    for (const auto& [text, value] : values)
        CHECK(accepted(option + text).config.replay.max_rate == value);
    const std::map<std::string, std::string> reasons{{"500M", "MB or MiB"},
                                                     {"5Mb", "bits"},
                                                     {"99999999TiB", "too large"},
                                                     {"1GB 2", "not a size"}};
    for (const auto& [text, reason] : reasons)
        CHECK_THAT(refusal_of(option + text), Contains(reason));
}

TEST_CASE("keywords have any letter case, and a single value is a list of one") {
    const Config config =
        accepted(
            "Domains: 7\nnetwork: {multicast: False, port_base: AUTO}\nstore: {sync: None}\n"
            "topics: {topic: Map, storage: Disk, keyed: true, key: INT32, contract: {history: "
            "KEEP_ALL}}")
            .config;
    CHECK(config.domains == std::vector<std::uint32_t>{7});
    CHECK_FALSE(config.network.multicast);
    CHECK_FALSE(config.network.port_base);
    CHECK(config.store.sync.policy == SyncPolicy::none);
    const TopicRule& rule = config.topics.at(0);
    CHECK(rule.topic == "Map");
    CHECK(rule.storage == StorageChoice::disk);
    CHECK(rule.keyed == KeyedChoice::yes);
    CHECK(rule.key == std::vector<std::string>{"int32"});
    CHECK(rule.contract.history == ContractHistory::keep_all);
}

TEST_CASE("a map's own keys win over merged ones, and the first merged map over the second") {
    const Loaded loaded = accepted(
        "x-a: &a {storage: disk, hold: 1s}\ndefaults: &b {storage: memory, serve: never}\n"
        "topics: [{<<: [*a, *b], topic: /map, hold: 2s}]");
    CHECK(loaded.warnings.empty());
    const TopicRule& rule = loaded.config.topics.at(0);
    CHECK(rule.storage == StorageChoice::disk);
    CHECK(rule.serve == ServeKind::never);
    CHECK(rule.hold == 2s);
    CHECK_THAT(refusal_of("unused: &a {hold: 1s}"), Contains("unknown option"));
    CHECK_THAT(refusal_of("log: &a {<<: *a}"), Contains("nested too deeply"));
}

TEST_CASE("line ends and byte order marks do not change the meaning") {
    for (const char* text : {"# a\rdomains: 7\r",
                             "# a\r\ndomains: 7\r\n",
                             "\ufeff\ndomains: 7",
                             "\ndomains: 7 # a\rb\n"})
        CHECK(accepted(text).origin("domains") == "d.yaml:2");
    const std::u16string wide = u"\ufefftopics: [{topic: \u00e4\u20ac\U0001f600}]";
    const std::string bytes(reinterpret_cast<const char*>(wide.data()), 2 * wide.size());
    CHECK(accepted(bytes).config.topics.at(0).topic == "\u00e4\u20ac\U0001f600");
}

TEST_CASE("a rule's pattern means what a command's and the fleet's do") {
    const auto [pattern, name] =
        GENERATE(table<std::string, std::string>({{"Cam[[:digit:]]", "Cam1"},
                                                  {"a\\*", "a\\b"},
                                                  {"*aaaaaaaab", std::string(200, 'a') + "b"}}));
    CAPTURE(pattern);
    const Loaded loaded = accepted("topics: [{topic: '" + pattern + "'}]");
    CHECK(config::matches_name(loaded.config.topics.at(0), name));
    CHECK(matches_any_pattern({pattern}, name));
    CHECK_FALSE(config::matches_name(loaded.config.topics.at(0), "Camx"));
}

TEST_CASE("characters that come from copying and pasting are pointed out") {
    CHECK_THAT(refusal_of("```yaml\ndomains: 7\n```\n"), Contains("code fence"));
    CHECK_THAT(refusal_of("log:\nshutdown:\u00a0stay\ndomains: 7\n"),
               Contains("no-break space in line 2"));
    CHECK_THAT(warnings_of("topics: [{topic: \u201c/map\u201d}]"), Contains("curly quotes"));
    CHECK_THAT(refusal_of("shutdown: \u2018stay\u2019"), Contains("curly quotes"));
}

TEST_CASE("unread files and shadowed rules are warned of, but not overrides of packaged rules") {
    const ScratchFolder folder;
    const auto warnings_with = [&](const std::string& name, const std::string& topic) {
        folder.write("conf.d/" + name, fmt::format("topics: [{{topic: '{}'}}]", topic));
        return to_text(load({"", folder.path("conf.d"), {}}).value().warnings);
    };
    folder.write("conf.d/zz-ros2.yaml", content_of(source_path("config/conf.d/zz-ros2.yaml")));
    CHECK(warnings_with("keep-robot_description.yaml", "/robot_description").empty());
    CHECK(warnings_with("keep-%2a.yaml", "/*").empty());
    CHECK(warnings_with("map.yaml.dpkg-old", "/map").empty());
    CHECK_THAT(warnings_with("map.yml", "/map"), Contains("map.yml: warning: is not read"));
    CHECK_THAT(warnings_with("../durabilityd.yml", "/map"), Contains("durabilityd.yml: warning"));
    CHECK_THAT(warnings_with("robot.yaml", "/r1/*"), Contains("robot.yaml:1:10: warning"));
    CHECK_THAT(warnings_with("all.yaml", "*"), Contains("zz-ros2.yaml:"));
    CHECK(warnings_of("topics: [{topic: 'a?'}, {topic: 'a*'}]").empty());
}

std::string repeated(const std::string& text, int times) {
    std::string result;
    for (int i = 0; i < times; ++i)
        result += text;
    return result;
}

TEST_CASE("the report of a huge wrong file is short") {
    for (const std::string item : {"x,", "0,", "!t 1,", "[],"}) {
        const std::string report = refusal_of("domains: [" + repeated(item, 20'000) + "]");
        REQUIRE(report.size() < 30'000);
        CHECK_THAT(report, Contains("further errors are not shown"));
    }
    for (const std::string& text :
         {repeated("[", 1'000'000),
          repeated("- x\n", 200'000),
          "domains: [&a " + repeated("x", 100'000) + repeated(",*a", 20'000) + "]"})
        CHECK_THAT(refusal_of(text), Contains("too many values") && Contains("1 error"));
}

TEST_CASE("many warnings neither refuse a file nor hide an error") {
    const std::string text = "topics: [{topic: '*'}" + repeated(",{topic: a}", 200);
    CHECK(accepted(text + "]").warnings.size() == 51);
    CHECK_THAT(refusal_of(text + ",{topic: '*'}]"), Contains("already given"));
}

}  // namespace spelling_test
