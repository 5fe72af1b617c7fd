#include "service/rules/key_finders.hpp"

#include "types/topic_keys.hpp"

#include "durability/version.hpp"
#include "service/rules/contract_resolver.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace durability::service {

std::vector<std::string> key_layout(const Config& config, const GroupKey& key) {
    const TopicRule* rule = find_rule(config.topics, key);
    return rule == nullptr ? std::vector<std::string>{} : rule->key;
}

store::KeyFinders key_finders(const Config& config) {
    return [config](const GroupMeta& meta) {
        const std::vector<std::string> layout = key_layout(config, meta.key);
        return store::KeyFinder{types::key_finder(meta, layout),
                                fmt::format("{}{}", version(), fmt::join(layout, "\n"))};
    };
}

}  // namespace durability::service
