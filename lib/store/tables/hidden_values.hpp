// A reader merges the groups of a topic, so a dispose in one group also ends the older values in
// the others, and those of a member that is away. Such a dispose must not expire before those
// values do.
#pragma once

#include "store/tables/segment_table.hpp"

namespace durability::store {

// Whether `entry` of `index` disposes an instance that is alive, with an older value, in another
// group which the same readers may match, or possibly at another member.
[[nodiscard]] bool hides_value(const StoreContext& store,
                               const Group& group,
                               const SampleIndex& index,
                               const SampleIndex::Entry& entry);

// For a sample that is due to expire. If a member may lack the end of an instance with that
// arrival, both raise Group::held_through, and return true. The second also does if hides_value(),
// and otherwise notes a dispose in GroupTable::expired().
[[nodiscard]] bool holds_ending(const StoreContext& store, Group& group, Arrival ending);
[[nodiscard]] bool holds_dispose(const StoreContext& store,
                                 Group& group,
                                 const SampleIndex& index,
                                 const SampleIndex::Entry& entry);
// Reports and resets Group::held_through.
void report_held_disposes(Group& group, Out& out);

}  // namespace durability::store
