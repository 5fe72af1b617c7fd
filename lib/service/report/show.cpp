// What `durabilityctl show` says of a topic: what is in force, and where it comes from.
#include "types/topic_keys.hpp"
#include "types/type_values.hpp"

#include "base/text.hpp"
#include "config/schema.hpp"
#include "discovery/peer_facts.hpp"
#include "model/group_values.hpp"
#include "service/report/report.hpp"
#include "service/rules/contract_origin.hpp"
#include "service/rules/contract_resolver.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace durability::service {
namespace {

ShownValue serve_value(const TopicRule* rule) {
    const auto kind = static_cast<std::size_t>(rule == nullptr ? TopicRule{}.serve : rule->serve);
    const std::string text(config::find_option("topics[].serve")->choices[kind]);
    if (rule == nullptr) return {"serve", text, ValueOrigin::built_in, {}};
    return {"serve", text, ValueOrigin::rule, rule->origin};
}

ShownValue storage_value(const GroupMeta& meta, StorageKind place, const TopicRule* rule) {
    const std::string text(name(place));
    if (place != meta.storage)
        return {"storage",
                text,
                ValueOrigin::stored,
                "it stays there until it can move to the storage that its rule names"};
    if (resolve_storage(rule, meta.key.durability) != meta.storage)
        return {"storage",
                text,
                ValueOrigin::stored,
                "only a rule with its exact name moves it to memory"};
    if (rule != nullptr && rule->storage != StorageChoice::automatic)
        return {"storage", text, ValueOrigin::rule, rule->origin};
    return {
        "storage", text, ValueOrigin::built_in, fmt::format("for {}", name(meta.key.durability))};
}

ShownValue keyed_value(const GroupMeta& meta, const TopicRule* rule) {
    const std::string text = meta.key.keyed ? "yes" : "no";
    if (rule != nullptr && rule->keyed != KeyedChoice::automatic &&
        (rule->keyed == KeyedChoice::yes) == meta.key.keyed) {
        return {"keyed", text, ValueOrigin::rule, rule->origin};
    }
    return {"keyed", text, ValueOrigin::writer, {}};
}

// How its instances are told apart.
ShownValue key_value(const GroupMeta& meta, const ServedGroup* served, const Config& config) {
    const TopicRule* rule = find_rule(config.topics, meta.key);
    const bool by_rule = meta.key.keyed && rule != nullptr && !rule->key.empty() &&
                         !types::described_type(meta).has_value();
    const std::string text = served != nullptr
                                 ? key_source(*served)
                                 : key_source(meta, by_rule || types::described_type(meta));
    if (by_rule) return {"key", text, ValueOrigin::rule, rule->origin};
    return {"key", text, ValueOrigin::writer, {}};
}

// By the writers that are there; where none of them announces anything, by the first one, whose QoS
// is stored with the group.
std::vector<Announcement> announcements(const GroupMeta& meta, const ServedGroup* served) {
    std::vector<Announcement> result;
    if (served != nullptr) {
        for (const auto& [guid, writer] : served->writers) {
            const discovery::EndpointData& data = writer.data;
            if (const auto requested = discovery::requested_retention(data.vendor, data.qos))
                result.push_back({guid, *requested});
        }
    }
    if (meta.qos.durability_service) result.push_back({unknown_guid, *meta.qos.durability_service});
    return result;
}

ShownGroup show_group(const GroupReport& group, const Config& config) {
    const auto& [meta, served, status] = group;
    ShownGroup result;
    result.topic = status;
    const TopicRule* rule = served != nullptr ? served->rule : find_rule(config.topics, meta.key);
    result.values = {serve_value(rule), storage_value(meta, result.topic.storage, rule)};
    if (rule != nullptr && status.flush.count() > 0)
        result.values.push_back(
            {"flush", format_duration(status.flush), ValueOrigin::rule, rule->origin});
    if (rule != nullptr && rule->versions != default_versions)
        result.values.push_back(
            {"versions", std::to_string(rule->versions), ValueOrigin::rule, rule->origin});
    if (rule != nullptr && rule->each_node)
        result.values.push_back({"each_node", "true", ValueOrigin::rule, rule->origin});
    const auto append = [&result](std::vector<ShownValue> more) {
        std::move(more.begin(), more.end(), std::back_inserter(result.values));
    };
    const std::vector<Announcement> announced = announcements(meta, served);
    append(contract_values(
        meta.contract,
        origins_of(meta.contract, meta.contract_source, rule, announced, config.default_contract)));
    result.values.push_back(keyed_value(meta, rule));
    result.values.push_back(key_value(meta, served, config));
    append(types::type_values(meta));
    append(qos_values(meta));
    return result;
}

}  // namespace

ShownTopic show_topic(const DomainSnapshot& domain, const std::string& topic) {
    ShownTopic result;
    result.domain = domain.options.domain;
    result.topic = topic;
    for (const GroupReport& group : groups_of(domain, topic))
        result.groups.push_back(show_group(group, domain.options.config));
    return result;
}

}  // namespace durability::service
