// Replies to `show` and `rules`, both ways.
#include "control/protocol.hpp"
#include "control/rows.hpp"

#include <array>
#include <utility>

namespace durability::control {
namespace {

constexpr std::array origins{ValueOrigin::rule,
                             ValueOrigin::announced,
                             ValueOrigin::writer,
                             ValueOrigin::daemon_default,
                             ValueOrigin::built_in,
                             ValueOrigin::stored};

Json value_json(const ShownValue& value) {
    Json json;
    json["name"] = value.name;
    json["value"] = value.value;
    json["origin"] = name(value.origin);
    if (!value.where.empty()) put_name(json, "where", value.where);
    return json;
}

ShownValue read_value(const Json& json) {
    ShownValue value;
    value.name = json.value("name", std::string());
    value.value = json.value("value", std::string());
    value.where = get_name(json, "where");
    const std::string origin = json.value("origin", std::string());
    for (const ValueOrigin one : origins) {
        if (name(one) == origin) value.origin = one;
    }
    return value;
}

}  // namespace

std::string encode_data(const Shown& shown) {
    Json rows = Json::array();
    for (const ShownTopic& topic : shown.topics) {
        for (const ShownGroup& group : topic.groups) {
            Json row = topic_json(topic.domain, group.topic);
            Json values = Json::array();
            for (const ShownValue& value : group.values)
                values.push_back(value_json(value));
            row["values"] = std::move(values);
            rows.push_back(std::move(row));
        }
    }
    Json data;
    data["shown"] = std::move(rows);
    return to_text(data);
}

Shown read_shown(const Json& data) {
    Shown shown;
    for (const Json& row : data.value("shown", Json::array())) {
        const auto domain = row.value("domain", std::uint32_t{0});
        if (shown.topics.empty() || shown.topics.back().domain != domain)
            shown.topics.push_back({domain, get_name(row, "topic"), {}});
        ShownGroup& group = shown.topics.back().groups.emplace_back();
        group.topic = read_topic(row);
        for (const Json& value : row.value("values", Json::array()))
            group.values.push_back(read_value(value));
    }
    return shown;
}

std::string encode_data(const std::vector<RuleForTopic>& rules) {
    Json rows = Json::array();
    for (const RuleForTopic& rule : rules) {
        Json row;
        put_name(row, "where", rule.where);
        row["exact"] = rule.is_exact;
        if (rule.storage) row["storage"] = name(*rule.storage);
        row["partial"] = rule.is_partial;
        row["crash_cover"] = rule.crash_cover;
        row["until_launch_ends"] = rule.until_launch_ends;
        row["local_readers"] = rule.local_readers;
        row["flush_ns"] = rule.flush.count();
        row["each_node"] = rule.each_node;
        if (rule.hold) row["hold_ns"] = rule.hold->count();
        put_name(row, "options", rule.options);
        rows.push_back(std::move(row));
    }
    Json data;
    data["rules_for_topic"] = std::move(rows);
    return to_text(data);
}

std::vector<RuleForTopic> read_rules(const Json& data) {
    std::vector<RuleForTopic> rules;
    for (const Json& row : data.value("rules_for_topic", Json::array())) {
        RuleForTopic& rule = rules.emplace_back();
        rule.where = get_name(row, "where");
        rule.is_exact = row.value("exact", false);
        const std::string storage = row.value("storage", std::string());
        for (const StorageKind kind : {StorageKind::disk, StorageKind::memory}) {
            if (name(kind) == storage) rule.storage = kind;
        }
        rule.is_partial = row.value("partial", false);
        rule.crash_cover = row.value("crash_cover", false);
        rule.until_launch_ends = row.value("until_launch_ends", false);
        rule.local_readers = row.value("local_readers", false);
        rule.flush = std::chrono::nanoseconds(row.value("flush_ns", std::int64_t{0}));
        rule.each_node = row.value("each_node", false);
        if (row.contains("hold_ns"))
            rule.hold = std::chrono::nanoseconds(row.value("hold_ns", std::int64_t{0}));
        rule.options = get_name(row, "options");
    }
    return rules;
}

}  // namespace durability::control
