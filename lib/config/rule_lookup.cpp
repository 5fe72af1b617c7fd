#include "config/rule_lookup.hpp"

#include "base/exact_pattern.hpp"
#include "base/glob.hpp"
#include "config/rule_text.hpp"
#include "model/cover_rule.hpp"
#include "model/ros_names.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace durability::config {

bool matches_name(const TopicRule& rule, std::string_view topic) {
    return matches_pattern(rule.topic, topic) ||
           (!rule.ros_alias.empty() && matches_pattern(rule.ros_alias, topic));
}

bool have_same_selection(const TopicRule& one, const TopicRule& other) {
    return one.topic == other.topic && one.type == other.type && one.partition == other.partition &&
           one.kind == other.kind;
}

bool is_written_by_keep(const TopicRule& rule) {
    return std::string_view(rule.origin).substr(rule.origin.rfind('/') + 1).starts_with("keep-");
}

std::string unwritten_ros_pattern(const TopicRule& rule, std::span<const TopicRule> rules) {
    // A pattern that begins with a wildcard matches ROS 2 topics as it is.
    if (rule.topic.find_first_of("*[") == 0 || ros_topic_of_dds(rule.topic) ||
        check_ros_topic("/" + rule.topic))
        return {};
    std::string pattern = dds_topic_of_ros("/" + rule.topic);
    if (std::ranges::count(rules, pattern, &TopicRule::topic) > 0) pattern.clear();
    return pattern;
}

bool is_left_as_internal(const TopicRule* rule, std::string_view topic) {
    if (internal_topic(topic) == InternalTopic::none) return false;
    // The samples of a buffer channel are kept under its parent topic.
    return rule == nullptr || parent_topic(topic) != topic ||
           !(names_internal_topic(rule->topic, topic) || exact_name(rule->topic) == topic);
}

StorageKind resolve_storage(const TopicRule* rule, DurabilityKind offered) {
    if (rule != nullptr && rule->storage == StorageChoice::disk) return StorageKind::disk;
    if (rule != nullptr && rule->storage == StorageChoice::memory && !exceeds_cover(*rule, offered))
        return StorageKind::memory;
    return offered == DurabilityKind::transient ? StorageKind::memory : StorageKind::disk;
}

std::vector<RuleForTopic> rules_for(const Config& config, const std::string& topic) {
    constexpr DurabilityKind latched = DurabilityKind::transient_local;
    std::vector<RuleForTopic> result;
    std::set<std::tuple<std::string_view, std::string_view, TopicKind>> decided;
    const std::string name = exact_name(topic).value_or(topic);
    for (const TopicRule& rule : config.topics) {
        // Asked for a pattern, its own rule: [12] does not match "[12]".
        const bool is_exact = rule.topic == topic || rule.ros_alias == topic;
        if ((!is_exact && !matches_name(rule, name)) ||
            !decided.emplace(rule.type, rule.partition, rule.kind).second)
            continue;
        RuleForTopic& found = result.emplace_back();
        found.where = rule.origin;
        found.is_exact = is_exact;
        if (rule.serve == ServeKind::transient_local && rule.readers != ReaderHosts::none &&
            !is_left_as_internal(&rule, name))
            found.storage = resolve_storage(&rule, latched);
        found.crash_cover = asks_for_cover(rule);
        found.until_launch_ends = rule.until == ServeUntil::launch_end;
        found.local_readers = rule.readers == ReaderHosts::local;
        found.flush = rule.flush;
        found.each_node = rule.each_node;
        found.hold = rule.hold;
        found.is_partial = rule.type != "*" || rule.partition != "*" || rule.kind != TopicKind::any;
        found.options = other_options(config, rule, topic);
        if (!found.is_partial) break;
    }
    return result;
}

}  // namespace durability::config
