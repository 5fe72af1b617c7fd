// Which publisher takes the place of another under contract scope `node`: rule H6 of
// lib/semantics.md. Pure.
#pragma once

#include "service/core/publisher_life.hpp"

#include <span>

namespace durability::service {

// Whether both are the same node, or else the same program, on the same host.
[[nodiscard]] bool has_same_identity(const Publisher& earlier, const Publisher& later);

// Whether the samples of `earlier` give way to those of `others`. `has_one_value`: the topic is
// KEEP_LAST and has neither keys nor frames, so any new sample outdates the old ones.
[[nodiscard]] bool is_succeeded(const PublisherLife& earlier,
                                std::span<const PublisherLife* const> others,
                                bool has_one_value);

// Whether `later` has replaced `earlier` as the same node, if `earlier` has ended.
[[nodiscard]] bool is_successor(const PublisherLife& earlier,
                                const PublisherLife& later,
                                bool has_one_value);

// On a topic with parts: whether `later` has a newer part of the same node, if `earlier` has ended.
// The two runs may have overlapped, because nothing else would ever outdate the older part.
[[nodiscard]] bool replaces_part(const PublisherLife& earlier, const PublisherLife& later);
// Whether `earlier` has ended, and one of `others` replaces its part.
[[nodiscard]] bool is_part_replaced(const PublisherLife& earlier,
                                    std::span<const PublisherLife* const> others);

// Whether `later` began after `earlier` had ended, and has written.
[[nodiscard]] bool follows(const PublisherLife& earlier, const PublisherLife& later);

// Whether the samples of `later` outdate some of those of `earlier`, which has ended.
[[nodiscard]] bool outdates(const PublisherLife& earlier,
                            const PublisherLife& later,
                            bool has_one_value);

// Whether `later` is the node of `earlier`, which may have started again in another container.
[[nodiscard]] bool is_same_node(const Publisher& earlier,
                                const Publisher& later,
                                bool has_one_value);

// Whether every reader that could get the samples of `other` could get those of `one`.
[[nodiscard]] bool reaches_readers_of(const Publisher& one, const Publisher& other);

// Whether the last sample of `one` is known to be newer than all of `other`.
[[nodiscard]] bool wrote_after(const PublisherLife& one, const PublisherLife& other);

}  // namespace durability::service
