#include "service/rules/topic_kind.hpp"

#include "discovery/peer_facts.hpp"
#include "model/map_topics.hpp"
#include "service/rules/crash_cover.hpp"
#include "service/rules/observed_groups.hpp"
#include "service/rules/static_transforms.hpp"

namespace durability::service {

bool is_history(const ServedGroup& group) {
    const Contract& contract = group.meta.contract;
    if (group.policy.is_cover() || is_observed(group)) return false;
    if (contract.history == ContractHistory::keep_all) return true;
    return (contract.depth == discovery::depth_of_keep_all ||
            is_requested_history(group.rule, group.meta.key.durability, contract)) &&
           !has_frames(group);
}

bool has_parts(const ServedGroup& group) {
    if (group.rule != nullptr && group.rule->each_node) return !has_frames(group);
    return group.meta.contract.scope == ContractScope::writer && !group.policy.is_cover();
}

bool has_frames(const ServedGroup& group) {
    return is_static_transforms(group.meta.key) && !group.lacks_frames;
}

bool joins_transforms(const ServedGroup& group, const SourceWriter& writer) {
    return is_static_transforms(group.meta.key) &&
           group.meta.contract.history == ContractHistory::keep_last &&
           !discovery::peer_facts(writer.data.vendor).announces_depth &&
           writer.data.qos.history == History{};
}

bool has_one_series(const ServedGroup& group) {
    return group.meta.contract.history == ContractHistory::keep_last && !group.meta.key.keyed &&
           !has_frames(group) && !has_parts(group);
}

bool keeps_one_value(const ServedGroup& group) {
    return has_one_series(group) && !is_history(group);
}

bool is_kept_map(const ServedGroup& group) {
    return is_map(group.meta.key) && keeps_one_value(group) && !group.policy.is_cover() &&
           group.meta.key.ownership == OwnershipKind::shared;
}

bool is_description(const ServedGroup& group) {
    return is_map(group.meta.key) || group.policy.outlives == ServePolicy::Outlives::possible_crash;
}

bool restart_replaces(const ServedGroup& group) {
    return group.meta.contract.scope == ContractScope::node &&
           (names_node_scope(group.rule) || !is_history(group));
}

bool is_requested_history(const TopicRule* rule, DurabilityKind offered, const Contract& contract) {
    const bool keeps_all = contract.history == ContractHistory::keep_all;
    if ((!keeps_all && contract.depth <= 1) || offered < weakest_served(rule)) return false;
    if (offered > DurabilityKind::transient_local) return true;
    return rule != nullptr && !policy_of(rule, offered).is_cover() &&
           (keeps_all ? rule->contract.history.has_value() : rule->contract.depth.has_value());
}

}  // namespace durability::service
