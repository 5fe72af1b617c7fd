// What an application's writer keeps for late readers, by its vendor and QoS. Pure.
#pragma once

#include "service/core/served_groups.hpp"
#include "service/replay/round/held_samples.hpp"
#include "service/replay/round/ordering.hpp"

#include <optional>

namespace durability::service {

// What the writer keeps of each instance. Nothing: every sample.
[[nodiscard]] std::optional<WriterDepth> depth_of(const discovery::EndpointData& writer);
// Whether the writer's depth can drop samples of the history that a reader gets under that rule.
[[nodiscard]] bool keeps_too_little(const SourceWriter& writer, const OrderingRule& rule);
// Whether the source sends late readers its history. The source may have ended.
[[nodiscard]] bool may_keep_history(const ServedGroup& group, const Guid& source);

}  // namespace durability::service
