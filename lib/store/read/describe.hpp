// Status and inventory, computed from the tables.
#pragma once

#include "store/log/record_file.hpp"
#include "store/tables/compaction_queue.hpp"

namespace durability::store {

[[nodiscard]] KnownWriter describe(const SegmentTable& segments, const SourceWriter& writer);
[[nodiscard]] OpenedGroup describe(const StoreContext& store, const Group& group);
[[nodiscard]] Inventory inventory_of(const StoreContext& store, const RecordFile& records);
[[nodiscard]] StoreStatus status_of(const StoreContext& store,
                                    const CompactionQueue& queue,
                                    bool disk_stuck,
                                    bool totals_only);

}  // namespace durability::store
