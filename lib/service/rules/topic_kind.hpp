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

// Whether the samples are tf_static messages, in which each child frame is a value. The answer
// can change with a sample, because it is false while no stored payload is a TFMessage.
[[nodiscard]] bool has_frames(const ServedGroup& group);

// Whether each tf_static message of the writer is stored together with the writer's earlier
// transforms of other child frames. That is so if the writer does not announce how many messages it
// keeps: a bridge on Fast DDS 2 sends one for each transform, and keeps them all.
[[nodiscard]] bool joins_transforms(const ServedGroup& group, const SourceWriter& writer);

// Whether the group is KEEP_LAST without keys, frames or parts, so all its samples form one series.
[[nodiscard]] bool has_one_series(const ServedGroup& group);

// Whether that series is no history, so any new sample outdates the old ones.
[[nodiscard]] bool keeps_one_value(const ServedGroup& group);

// Whether that value is a map with requested durability. A reader gets one map, and a live
// publisher's outranks an ended one's.
[[nodiscard]] bool is_kept_map(const ServedGroup& group);

// Whether the samples stay true without their publisher: a map, or what a rule covers after a
// merely possible crash.
[[nodiscard]] bool is_description(const ServedGroup& group);

// Whether the samples of a restarted node replace those of its earlier run (rule H6).
[[nodiscard]] bool restart_replaces(const ServedGroup& group);

// Whether `contract` keeps older samples for the whole topic, and not merely as the QoS of one
// latched writer. `rule` may be null.
[[nodiscard]] bool is_requested_history(const TopicRule* rule,
                                        DurabilityKind offered,
                                        const Contract& contract);

}  // namespace durability::service
