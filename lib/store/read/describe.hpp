// Status and inventory, computed from the tables.
#pragma once

#include "store/log/record_file.hpp"
#include "store/tables/compaction_queue.hpp"

namespace durability::store {

[[nodiscard]] KnownWriter describe(const SegmentTable& segments, const SourceWriter& writer);
[[nodiscard]] OpenedGroup describe(const StoreContext& store, const Group& group);
// See OpenedGroup::found. 0: there is none.
[[nodiscard]] SequenceNumber last_retained(const SegmentTable& segments,
                                           const Group& group,
                                           const SampleId& bound);
[[nodiscard]] Inventory inventory_of(const StoreContext& store, const RecordFile& records);
[[nodiscard]] StoreStatus status_of(const StoreContext& store,
                                    const CompactionQueue& queue,
                                    bool disk_stuck,
                                    const QueryStatus& query);
// `refusals`: by topic, why a version or the folder of a put cannot be written.
[[nodiscard]] std::vector<DomainConcern> concerns_of(
    const std::map<std::string, Error>& refusals, const std::vector<std::string>& unread_folders);

}  // namespace durability::store
