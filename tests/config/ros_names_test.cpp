// Rules that are written as ROS 2 names topics and types.
#include "config/loader.hpp"

#include <catch2/catch.hpp>
#include <fmt/format.h>

#include <string>

namespace ros_names_test {

using namespace durability;
using namespace durability::config;
using Catch::Contains;
using namespace std::chrono_literals;

namespace {

Loaded good(const std::string& text) {
    auto loaded = load_text("d.yaml", text);
    if (!loaded) FAIL(to_text(loaded.error()));
    return *std::move(loaded);
}

// All that is wrong, as printed.
std::string complaints(const std::string& text) {
    const auto loaded = load_text("d.yaml", text);
    return loaded ? to_text(loaded->warnings) : to_text(loaded.error());
}

}  // namespace

TEST_CASE("a rule with ROS names matches what DDS calls them") {
    const Loaded loaded = good(
        "topics:\n"
        "  - { topic: /tf_static, type: tf2_msgs/msg/TFMessage }\n"
        "  - { topic: \"/*/map\", type: \"*\" }\n"
        "  - { topic: rt/scan, type: \"sensor_msgs::msg::dds_::LaserScan_\" }\n"
        "  - { topic: scan, type: Scan }\n");
    const auto& topics = loaded.config.topics;
    REQUIRE(topics.size() == 4);
    CHECK(topics[0].topic == "rt/tf_static");
    CHECK(topics[0].type == "tf2_msgs::msg::dds_::TFMessage_");
    CHECK(topics[1].topic == "rt/*/map");
    CHECK(topics[1].type == "*");
    CHECK(topics[2].type == "sensor_msgs::msg::dds_::LaserScan_");
    CHECK(topics[3].topic == "scan");
    CHECK(topics[3].type == "Scan");
    CHECK(loaded.origin("topics[0].topic") == "d.yaml:2");
    CHECK(loaded.warnings.empty());
}

TEST_CASE("a name that is none in ROS is a warning with what was probably meant") {
    CHECK(complaints("topics:\n  - topic: /map/\n") ==
          "d.yaml:2:12: warning: topics[0].topic: '/map/' matches nothing of ROS 2: a ROS topic "
          "name does not end with '/'\n"
          "    2 |   - topic: /map/\n"
          "      |            ^\n");
    CHECK(good("topics: [{topic: /a.b}]").config.topics.at(0).topic == "/a.b");
    CHECK_THAT(complaints("topics:\n  - { topic: /map, type: nav_msgs/OccupancyGrid }\n"),
               Contains("d.yaml:2:26: warning: topics[0].type: ") &&
                   Contains("write 'nav_msgs/msg/OccupancyGrid'"));
    CHECK_THAT(complaints("topics:\n  - topic: \"/a b\"\n"), Contains("topics[0].topic"));
}

TEST_CASE("one rule under both kinds of name is given twice") {
    CHECK_THAT(
        complaints("topics:\n  - topic: rt/map\n  - topic: /map\n"),
        Contains("d.yaml:3:5: warning: topics[1]: the rule for topic '/map' was already given "
                 "at d.yaml:2"));
    const Loaded shadowed = good("topics:\n  - topic: \"/*\"\n  - topic: rt/map\n");
    REQUIRE(shadowed.warnings.size() == 1);
    CHECK_THAT(to_text(shadowed.warnings[0]), Contains("never reached"));
}

TEST_CASE("a rule for a topic of ROS 2 means its latched messages, under either name") {
    for (const char* const name : {"/map", "rt/map"}) {
        const Loaded loaded = good(fmt::format("topics:\n  - topic: {}\n", name));
        const TopicRule& rule = loaded.config.topics[0];
        CHECK(rule.topic == "rt/map");
        CHECK(rule.serve == ServeKind::transient_local);
        CHECK(rule.hold == 10s);
        CHECK(rule.default_scope == ContractScope::node);
        CHECK_FALSE(rule.contract.scope);
    }
    const Loaded other = good(
        "topics:\n  - { topic: /map, serve: persistent, hold: 0s, contract: { scope: topic } }\n");
    CHECK(other.config.topics[0].serve == ServeKind::persistent);
    CHECK(other.config.topics[0].hold == 0s);
    CHECK(other.config.topics[0].contract.scope == ContractScope::topic);
}

}  // namespace ros_names_test
