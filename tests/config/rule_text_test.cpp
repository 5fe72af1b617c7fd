#include "config/rule_text.hpp"

#include "config/loader.hpp"

#include <catch2/catch.hpp>

namespace rule_text_test {

using namespace durability;
using namespace durability::config;

namespace {

Config config_of(const std::string& rule) {
    auto loaded = load_text("", "topics:\n" + rule);
    REQUIRE(loaded.has_value());
    return loaded->config;
}

}  // namespace

TEST_CASE("with its other options a rule for one topic is like the one for many") {
    const std::string many = GENERATE("\"*\"", "\"/*\"", "\"/[12]\"");
    const std::string topic = GENERATE("rt/map", "Square", "rt/[12]");
    const std::string said = GENERATE("",
                                      "    hold: 3s\n    keyed: yes\n",
                                      "    type: nav_msgs/msg/OccupancyGrid\n    partition: \"\"\n"
                                      "    key: [int32, \"skip int64\", string]\n",
                                      "    contract: { depth: 1000, scope: writer, max_age: 7d }\n",
                                      "    contract: { history: keep_all, max_bytes: 1MiB }\n");
    CAPTURE(many, topic, said);
    const std::string served = "    serve: transient_local\n    storage: disk\n";
    const Config config = config_of("  - topic: " + many + "\n" + served + said);
    TopicRule wanted = config.topics.front();
    const std::string options = other_options(config, wanted, topic);
    CAPTURE(options);
    TopicRule rule = config_of("  - topic: \"" + topic + "\"\n" + served + options).topics.front();
    CHECK(rule.topic == topic);
    // What holds where a rule does not say it.
    const ContractScope standard = config.default_contract.scope;
    const auto scope_of = [&](const TopicRule& one) {
        return one.contract.scope.value_or(one.default_scope.value_or(standard));
    };
    CHECK(scope_of(rule) == scope_of(wanted));
    rule.default_scope = wanted.default_scope;
    rule.contract.scope = wanted.contract.scope;
    rule.topic = wanted.topic;
    rule.origin = wanted.origin;
    CHECK(rule == wanted);
}

TEST_CASE("a rule that says nothing else has no other options") {
    const Config config = config_of("  - topic: \"/*\"\n    storage: memory\n");
    CHECK(other_options(config, config.topics.front(), "rt/map").empty());
}

TEST_CASE("scope node is among the other options only if the rule names it") {
    const Config config = config_of("  - {topic: \"/*\", contract: {scope: node}}\n");
    CHECK(other_options(config, config.topics.front(), "rt/map") ==
          "    contract:\n      scope: node\n");
}

TEST_CASE("crash cover and its hold are not among the other options") {
    const Config config =
        config_of("  - {topic: \"/*\", after: crash, hold: 3s, contract: {depth: 2}}\n");
    CHECK(other_options(config, config.topics.front(), "rt/map") ==
          "    contract:\n      depth: 2\n");
}

}  // namespace rule_text_test
