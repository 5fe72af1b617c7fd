// What a group's samples mean to a reader: one value, a history, or independent parts
// (semantics.md, section 7). Pure.
#pragma once

#include "service/core/served_groups.hpp"

namespace durability::service {

// Whether a late reader is owed the older samples too: under KEEP_ALL, or under a depth above 1
// that is not merely a latched writer's own. False: the group holds a value.
[[nodiscard]] bool is_history(const ServedGroup& group);

// Whether each writer has a part of its own, which the samples of other writers do not outdate.
[[nodiscard]] bool has_parts(const ServedGroup& group);

// Whether the samples are tf_static messages, in which each child frame is a value.
[[nodiscard]] bool has_frames(const ServedGroup& group);

}  // namespace durability::service
