#include "service/rules/key_finders.hpp"

#include "types/topic_keys.hpp"

#include "service/rules/contract_resolver.hpp"

namespace durability::service {

std::vector<std::string> key_layout(const Config& config, const GroupKey& key) {
    const TopicRule* rule = find_rule(config.topics, key);
    return rule == nullptr ? std::vector<std::string>{} : rule->key;
}

store::KeyFinders key_finders(const Config& config) {
    return [config](const GroupMeta& meta) {
        return types::key_finder(meta, key_layout(config, meta.key));
    };
}

}  // namespace durability::service
