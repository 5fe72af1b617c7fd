#include "service/rules/topic_kind.hpp"

#include "config/loader.hpp"
#include "service/rules/crash_cover.hpp"

#include <catch2/catch.hpp>

namespace topic_kind_test {

using namespace durability;
using namespace durability::service;

namespace {

struct Offer {
    DurabilityKind durability{DurabilityKind::transient_local};
    History history{};  // of DURABILITY_SERVICE
    std::string type{"Other"};
};

// The scope and the traits of rt/tf_static under the configuration.
std::string traits_under(const std::string& text, const Offer& offer) {
    const auto loaded = config::load_text("", text);
    REQUIRE(loaded);
    ServedGroup group;
    GroupMeta& meta = group.meta;
    meta.key.topic = "rt/tf_static";
    meta.key.type = offer.type;
    meta.key.durability = offer.durability;
    meta.qos.durability_service.emplace().history = offer.history;
    set_rule(group, find_rule(loaded->config.topics, meta.key));
    resolve_group(group.rule, meta, loaded->config.default_contract).apply_to(meta);
    std::string traits(name(meta.contract.scope));
    if (keeps_one_value(group)) traits += " value";
    if (is_history(group)) traits += " history";
    if (has_parts(group)) traits += " parts";
    if (has_frames(group)) traits += " frames";
    if (restart_replaces(group)) traits += " replaced";
    return traits;
}

std::string traits(const std::string& options, const Offer& offer = {}) {
    return traits_under("topics: [{topic: /tf_static, " + options + "}]", offer);
}

constexpr History last_ten{HistoryKind::keep_last, 10};

}  // namespace

TEST_CASE("a latched writer's own depth is a value", "[kind]") {
    CHECK(traits("storage: disk") == "node value replaced");
    CHECK(traits("storage: disk", {.history = last_ten}) == "node value replaced");
    CHECK(traits("contract: {depth: 1}", {.history = last_ten}) == "node value replaced");
    CHECK(traits("after: crash, contract: {depth: 5}") == "node value replaced");
}

TEST_CASE("a restart replaces a history only if its rule names scope node", "[kind]") {
    const Offer persistent{DurabilityKind::persistent, last_ten};
    CHECK(traits("contract: {depth: 100}") == "topic history");
    CHECK(traits("contract: {history: keep_all}") == "topic history");
    CHECK(traits("storage: disk", persistent) == "topic history");
    CHECK(traits_under("default_contract: {scope: node}", persistent) == "topic history");
    // Under scope topic, another latched writer's depth would trim this one's samples.
    CHECK(traits("storage: disk", {.history = {HistoryKind::keep_all, 1}}) == "node history");
    CHECK(traits("contract: {depth: 100, scope: node}") == "node history replaced");
}

TEST_CASE("each_node makes parts under any scope, and under crash cover", "[kind]") {
    CHECK(traits("each_node: true") == "node parts replaced");
    CHECK(traits("each_node: true, contract: {scope: topic}") == "node parts replaced");
    CHECK(traits("each_node: true, after: crash") == "node parts replaced");
    CHECK(traits("each_node: true, contract: {depth: 5}") == "node history parts replaced");
    CHECK(traits("contract: {scope: writer}") == "writer parts");
}

TEST_CASE("transforms go by frames whatever the depth", "[kind]") {
    const Offer transforms{.type = "tf2_msgs::msg::dds_::TFMessage_"};
    for (const char* options : {"storage: disk", "contract: {depth: 5}", "each_node: true"})
        CHECK(traits(options, transforms) == "node frames replaced");
}

}  // namespace topic_kind_test
