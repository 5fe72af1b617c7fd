// A rule with the name "map" is for the DDS topic of that name, whereas the commands also take it
// for /map. This finds the ROS 2 topics that such a rule may have been meant for. No I/O.
#pragma once

#include "service/core/context.hpp"

#include <optional>
#include <span>
#include <string>

namespace durability::service {

struct MissedName {
    std::string topic;  // the DDS name of the ROS 2 topic
    std::string rule;   // file:line
    std::string reason;
    std::string cure;

    [[nodiscard]] std::string text() const { return reason + "; " + cure; }
};

// The rule that would decide for the topic if its name had a slash. Nothing if there is none, or if
// a plain DDS topic has the name without the slash.
[[nodiscard]] std::optional<MissedName> find_missed_name(std::span<const TopicRule> rules,
                                                         const ServedGroups& groups,
                                                         const GroupKey& key);
// Raises RuleMissesTopic if that holds for the writer's topic.
void report_missed_name(Context& context, const discovery::EndpointData& writer, Now now);

}  // namespace durability::service
