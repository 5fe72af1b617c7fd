// What the rules of a configuration say about a topic, before any writer is known. Pure.
#pragma once

#include "durability/config.hpp"
#include "model/qos.hpp"
#include "model/shown_topic.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

// Whether the topic is internal to the middleware, and `rule` (may be null) does not name it.
[[nodiscard]] bool is_left_as_internal(const TopicRule* rule, std::string_view topic);

// Disk for PERSISTENT, memory for TRANSIENT; TRANSIENT_LOCAL, served because an operator asked for
// it to outlive its node, goes to disk; a rule may override.
[[nodiscard]] StorageKind resolve_storage(const TopicRule* rule, DurabilityKind offered);

// The rules that decide for the topic, in their order. The last one decides for every type and
// partition that none before it is for.
[[nodiscard]] std::vector<RuleForTopic> rules_for(const Config& config, const std::string& topic);

}  // namespace durability::config
