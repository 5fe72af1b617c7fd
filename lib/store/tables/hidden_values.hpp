// A reader merges the groups of a topic, so a dispose in one group also ends the older values in
// the others. Such a dispose must not expire before those values do.
#pragma once

#include "store/tables/group_table.hpp"

namespace durability::store {

// Whether `entry` of `index` disposes an instance that is alive, with an older value, in another
// group which the same readers may match.
[[nodiscard]] bool hides_value(const GroupTable& groups,
                               const Group& group,
                               const SampleIndex& index,
                               const SampleIndex::Entry& entry);

}  // namespace durability::store
