#include "service/rules/observed_groups.hpp"

#include "service/rules/crash_cover.hpp"

namespace durability::service {

bool is_observed(const ServedGroup& group) {
    return group.meta.key.durability < weakest_served(group.rule);
}

const ServedGroup* kept_beside(const ServedGroups& groups, const GroupKey& key) {
    const ServedGroup* found = nullptr;
    for (const ServedGroup* group : groups.of_topic(key.topic)) {
        const GroupKey& kept = group->meta.key;
        if (kept == key || kept.type != key.type || kept.keyed != key.keyed ||
            is_observed(*group) || group->policy.is_cover())
            continue;
        if (found == nullptr || group->meta.storage == StorageKind::disk) found = group;
    }
    return found;
}

ServeVerdict judge_beside(const ServedGroups& groups,
                          const TopicRule* rule,
                          const GroupKey& key,
                          const EndpointQos& qos) {
    const ServeVerdict verdict = judge_qos(rule, key, qos);
    const bool is_observed =
        verdict == ServeVerdict::too_weak && kept_beside(groups, key) != nullptr;
    return is_observed ? ServeVerdict::serve : verdict;
}

}  // namespace durability::service
