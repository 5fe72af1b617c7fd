// Whose map replaces whose on a kept map, whatever the nodes are called (semantics.md, section 7d).
// Pure.
#pragma once

#include "service/ros/succession_rules.hpp"

namespace durability::service {

// Whether `later` has answered a probe since `earlier` has ended. The publisher of a copy may be
// live, and not discovered yet.
[[nodiscard]] bool has_outlived(const PublisherLife& later, const PublisherLife& earlier);

// Whether `later` has answered since a probe that `silent` has not answered. The map of `later` may
// then have replaced a map that was newer than that of `silent`.
[[nodiscard]] bool has_answered_instead(const PublisherLife& later, const PublisherLife& silent);

// Whether `earlier` has ended, and one of `others` has published a map since then or has outlived
// it with one. That map must reach the readers of `earlier`.
[[nodiscard]] bool is_map_replaced(const PublisherLife& earlier,
                                   std::span<const PublisherLife* const> others);

// Whether one of `others` has ended since `life` last answered a probe. A publisher that has
// crashed seems to live until its lease expires, and must not replace a newer map meanwhile.
[[nodiscard]] bool must_prove_life(const PublisherLife& life,
                                   std::span<const PublisherLife* const> others);

}  // namespace durability::service
