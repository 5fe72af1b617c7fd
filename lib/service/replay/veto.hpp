// The veto of the replay contract (semantics.md, section 7). A *gap* is something of the topic that
// the store is known to lack. If the reader may have it, the reader gets no older value. Pure.
#pragma once

#include "service/replay/delivery_facts.hpp"

#include <vector>

namespace durability::service {

// For each gap that concerns the reader, a value that is as new as the gap's can be.
[[nodiscard]] std::vector<OrderedValue> gaps_of(const ReaderScope& scope, WallTime now);
// Of those, the gaps that ingest has seen; see Gaps.
[[nodiscard]] std::vector<OrderedValue> seen_gaps_of(const ReaderScope& scope);
// Whether a value with a later timestamp is a gap, if another writer's has arrived after it.
[[nodiscard]] bool doubts_arrivals(const ReaderScope& scope);
// The writers of other groups that may have sent the reader values which the store has evicted.
[[nodiscard]] std::vector<Guid> evictable_sources(const ReaderScope& scope);

}  // namespace durability::service
