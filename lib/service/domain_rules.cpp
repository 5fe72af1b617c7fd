// Which topics a domain serves by its rules from the start on, and what a program that serves
// topics by itself says and asks about them.
#include "types/topic_keys.hpp"

#include "service/contract_resolver.hpp"
#include "service/core/crash_cover.hpp"
#include "service/domain_service.hpp"
#include "service/ingest/ingest.hpp"
#include "service/replay/replay.hpp"

#include <algorithm>
#include <utility>

namespace durability::service {
namespace {

bool is_exact(const TopicRule& rule) {
    return rule.keyed != KeyedChoice::automatic && rule.serve != ServeKind::never &&
           !discovery::is_pattern(rule.topic) && !discovery::is_pattern(rule.type);
}

// The group that such a rule names.
GroupKey key_of(const TopicRule& rule) {
    GroupKey key;
    key.topic = rule.topic;
    key.type = rule.type;
    key.keyed = rule.keyed == KeyedChoice::yes;
    if (!rule.partition.empty() && !discovery::is_pattern(rule.partition))
        key.partitions = {rule.partition};
    key.durability = weakest_served(&rule);
    return key;
}

}  // namespace

bool DomainService::is_served(const GroupMeta& meta) const {
    const GroupKey& key = meta.key;
    const TopicRule* rule = find_rule(options_.config.topics, key.topic, key.type, key.partitions);
    return judge_qos(rule, key, meta.qos) == ServeVerdict::serve;
}

// A rule changed in the configuration wins over the stored contract (semantics.md, section 3).
void DomainService::open_stored(GroupMeta meta, Now now) {
    const TopicRule* rule =
        find_rule(options_.config.topics, meta.key.topic, meta.key.type, meta.key.partitions);
    const ResolvedContract contract =
        resolve(rule, meta.qos.durability_service, options_.config.default_contract);
    meta.contract = contract.contract;
    meta.contract_source = contract.source;
    meta.storage = storage_of_stored(rule, meta);
    ingest_->opener().open(std::move(meta), ServedGroup::Origin::store, now);
}

void DomainService::open_exact_rules(Now now) {
    for (const TopicRule& rule : options_.config.topics) {
        if (!is_exact(rule)) continue;
        GroupMeta meta;
        meta.key = key_of(rule);
        meta.qos.durability = meta.key.durability;
        meta.qos.reliability = ReliabilityKind::reliable;
        const ResolvedContract contract =
            resolve(&rule, std::nullopt, options_.config.default_contract);
        meta.contract = contract.contract;
        meta.contract_source = contract.source;
        meta.storage = resolve_storage(&rule, meta.key.durability);
        ingest_->opener().open(std::move(meta), ServedGroup::Origin::rule, now);
    }
}

bool DomainService::is_named(const GroupKey& key) const {
    return std::ranges::any_of(options_.config.topics, [&](const TopicRule& rule) {
        return is_exact(rule) && key_of(rule) == key;
    });
}

void DomainService::describe_type(const std::string& topic, TypeGiven given) {
    std::vector<TypeGiven>& types = given_types_[topic];
    std::erase_if(types, [&](const TypeGiven& other) { return other.type == given.type; });
    types.push_back(std::move(given));
    for (ServedGroup* group : groups_.of_topic(topic)) {
        if (group->state == ServedGroup::State::open) give_type(*group);
    }
}

// What somebody said the type is, to a group that knows it from nobody else. A group of writers
// whose description differs is none of them.
void DomainService::give_type(ServedGroup& group) {
    const auto topic = given_types_.find(group.meta.key.topic);
    if (topic == given_types_.end() || !group.meta.key.type_hash.empty()) return;
    if (types::described_type(group.meta)) return;
    const auto given = std::ranges::find(topic->second, group.meta.key.type, &TypeGiven::type);
    if (given != topic->second.end()) types_->describe(group, given->information, given->objects);
    replay_->wake_waiting();
}

std::vector<DomainService::LeftOut> DomainService::stored_and_left_out(
    const std::string& topic) const {
    std::vector<LeftOut> result;
    for (const auto& [key, meta] : dormant_) {
        if (key.topic != topic) continue;
        std::optional<Contract> contract;
        if (meta.contract_source == ContractSource::rule) contract = meta.contract;
        result.push_back({key.type, key.keyed, key.durability, contract});
    }
    return result;
}

std::vector<DomainService::LeftOut> DomainService::written_and_left_out(
    const std::string& topic) const {
    std::vector<LeftOut> result;
    for (const auto& [guid, writer] : ingest_->admission().refused()) {
        if (writer.data.topic == topic)
            result.push_back(
                {writer.data.type, writer.data.is_keyed(), writer.data.qos.durability, {}});
    }
    return result;
}

}  // namespace durability::service
