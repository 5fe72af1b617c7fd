#include "service/rules/missed_names.hpp"

#include "base/glob.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"
#include "service/rules/contract_resolver.hpp"

#include <fmt/format.h>

namespace durability::service {

std::optional<MissedName> find_missed_name(std::span<const TopicRule> rules,
                                           const ServedGroups& groups,
                                           const GroupKey& key) {
    const auto ros = ros_topic_of_dds(key.topic);
    if (!ros || internal_topic(key.topic) != InternalTopic::none ||
        !groups.of_topic(ros->substr(1)).empty())
        return std::nullopt;
    const TopicRule* const deciding = find_rule(rules, key);
    for (const TopicRule& rule : rules) {
        if (&rule == deciding) break;
        if (!matches_pattern(rule.topic, ros->substr(1)) || !matches_pattern(rule.type, key.type) ||
            !rule.ros_alias.empty() || config::unwritten_ros_pattern(rule, rules).empty())
            continue;
        return MissedName{
            key.topic,
            rule.origin,
            fmt::format("the rule at {} is for the DDS name {}, and misses the ROS 2 topic {}",
                        rule.origin,
                        printable(rule.topic),
                        printable(*ros)),
            fmt::format("if you mean that topic, write /{} there", printable(rule.topic))};
    }
    return std::nullopt;
}

void report_missed_name(Context& context, const discovery::EndpointData& writer, Now now) {
    if (writer.qos.durability == DurabilityKind::volatile_) return;
    const auto missed = find_missed_name(context.config.topics, context.groups, group_key(writer));
    if (!missed) return;
    context.report(context.domain_event(EventKind::RuleMissesTopic,
                                        {{"topic", missed->topic},
                                         {"rule", missed->rule},
                                         {"reason", missed->reason},
                                         {"cure", missed->cure}}),
                   missed->topic,
                   now);
}

}  // namespace durability::service
