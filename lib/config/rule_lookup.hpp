// What the rules of a configuration say about a topic, before any writer is known. Pure.
#pragma once

#include "durability/config.hpp"
#include "model/qos.hpp"
#include "model/shown_topic.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

// Whether the rule's name or alias matches the topic, a DDS name.
[[nodiscard]] bool matches_name(const TopicRule& rule, std::string_view topic);
// Whether both rules are written for the same topics, types and partitions.
[[nodiscard]] bool have_same_selection(const TopicRule& one, const TopicRule& other);
// Whether the rule is in a file of `durabilityctl keep`, of any release.
[[nodiscard]] bool is_written_by_keep(const TopicRule& rule);
// The pattern over DDS names that the rule's topic is if it lacks the slash of a ROS 2 name:
// "rt/map" for "map". Empty if it cannot be such a name, or if one of `rules` has that pattern.
[[nodiscard]] std::string unwritten_ros_pattern(const TopicRule& rule,
                                                std::span<const TopicRule> rules);

// Whether the topic is internal to the middleware, and `rule` (may be null) does not name it.
[[nodiscard]] bool is_left_as_internal(const TopicRule* rule, std::string_view topic);

// Disk for PERSISTENT, memory for TRANSIENT; TRANSIENT_LOCAL, served because an operator asked for
// it to outlive its node, goes to disk; a rule may override, but see exceeds_cover().
[[nodiscard]] StorageKind resolve_storage(const TopicRule* rule, DurabilityKind offered);

// The rules that decide for the topic, in their order. The last one decides for every type and
// partition that none before it is for.
[[nodiscard]] std::vector<RuleForTopic> rules_for(const Config& config, const std::string& topic);

}  // namespace durability::config
