#include "service/rules/topic_kind.hpp"

#include "service/ros/static_transforms.hpp"
#include "service/rules/observed_groups.hpp"

namespace durability::service {

bool is_history(const ServedGroup& group) {
    const Contract& contract = group.meta.contract;
    if (group.policy.defers_to_live_writers || is_observed(group)) return false;
    if (contract.history == ContractHistory::keep_all) return true;
    const bool is_requested = group.meta.key.durability > DurabilityKind::transient_local ||
                              (group.rule != nullptr && group.rule->contract.depth);
    return contract.depth > 1 && is_requested && !has_frames(group);
}

bool has_parts(const ServedGroup& group) {
    return group.meta.contract.scope == ContractScope::writer &&
           !group.policy.defers_to_live_writers;
}

bool has_frames(const ServedGroup& group) {
    return is_static_transforms(group.meta.key.topic);
}

}  // namespace durability::service
