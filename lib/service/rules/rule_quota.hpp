// The topics that no rule keeps, which share a quota (store/tables/quota.hpp). Pure.
#pragma once

#include "base/quoting.hpp"
#include "model/cover_rule.hpp"
#include "model/ros_names.hpp"

#include <string>

namespace durability::service {

// A rule for crash cover is none for a writer that asks for more.
[[nodiscard]] inline bool lacks_rule(const TopicRule* rule, DurabilityKind offered) {
    return rule == nullptr || exceeds_cover(*rule, offered);
}

[[nodiscard]] inline std::string cure_of_quota(const std::string& topic) {
    return "give the topic a rule, as with " +
           cited(ctl_command("keep", ros_topic_of_dds(topic).value_or(topic)));
}

}  // namespace durability::service
