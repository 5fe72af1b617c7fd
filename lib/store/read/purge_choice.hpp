// Which samples of a group a purge removes. Changes no table.
#pragma once

#include "store/log/checkpoint.hpp"
#include "store/tables/segment_table.hpp"

#include <optional>

namespace durability::store {

// Whether the command selects neither a writer, nor an instance, nor a time.
[[nodiscard]] bool is_of_whole_group(const PurgeSamples& command);
// The command as it applies to files that are not read. `last` is the store's last arrival.
[[nodiscard]] Purge purge_of(const StoreContext& store,
                             const Group& group,
                             const PurgeSamples& command,
                             Arrival last);
// Whether the command selects the retained sample, latched or not. `purge` is purge_of() it.
[[nodiscard]] bool is_selected(const StoreContext& store,
                               const Group& group,
                               const PurgeSamples& command,
                               const Purge& purge,
                               const SampleIndex::Entry& entry);
// Nothing: the sample's frame cannot be read.
[[nodiscard]] std::optional<WallTime> time_of_reception(SegmentTable& segments,
                                                        const SampleIndex::Entry& entry);

}  // namespace durability::store
