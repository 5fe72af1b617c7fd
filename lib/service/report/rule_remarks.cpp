#include "service/report/rule_remarks.hpp"

#include "service/ingest/ingest.hpp"
#include "service/rules/missed_names.hpp"

#include <fmt/format.h>

namespace durability::service {

std::map<std::string, std::string> missed_names(const DomainView& domain) {
    std::map<std::string, std::string> texts;
    const auto add = [&](const GroupKey& key) {
        if (const auto missed = find_missed_name(domain.options.config.topics, domain.groups, key))
            texts.emplace(key.topic, missed->text());
    };
    for (const auto& [key, group] : domain.groups.all())
        add(key);
    for (const auto& [guid, writer] : domain.ingest.admission().refused()) {
        if (writer.data.qos.durability != DurabilityKind::volatile_) add(group_key(writer.data));
    }
    return texts;
}

std::vector<std::string> rule_remarks(const DomainView& domain, const TopicExplanation& topic) {
    std::vector<std::string> remarks;
    if (auto missed = missed_names(domain).extract(topic.topic))
        remarks.push_back(std::move(missed.mapped()));
    if (!topic.groups.empty() || !topic.writers.empty() || topic.readers.empty()) return remarks;
    constexpr DurabilityKind latched = DurabilityKind::transient_local;
    const ReaderExplanation& reader = topic.readers.front();
    const TopicRule* const rule =
        find_rule(domain.options.config.topics, topic.topic, reader.type, reader.partitions);
    if (ros_topic_of_dds(topic.topic) && reader.durability == latched &&
        judge(rule, topic.topic, latched) == ServeVerdict::too_weak) {
        const ServeReason reason = explain(ServeVerdict::too_weak, rule, topic.topic, latched);
        remarks.push_back(fmt::format("{}; {}", reason.text, reason.cure));
    }
    return remarks;
}

}  // namespace durability::service
