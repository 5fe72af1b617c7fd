// Finds each writer's newest value in the index, without reading a file.
#pragma once

#include "store/api/newest_samples.hpp"
#include "store/api/store_status.hpp"
#include "store/tables/segment_table.hpp"

#include <vector>

namespace durability::store {

// By WriterIndex. Searches backwards, until each writer has a value or no more samples.
[[nodiscard]] std::vector<NewestSamples> find_newest(const StoreContext& store,
                                                     const Group& group,
                                                     WallTime now);

// Sets NewestSamples::compared on keyed KEEP_LAST topics with several writers. Each status pays for
// it, so topics with more than 50,000 samples are left out.
void find_overlaps(const StoreContext& store, std::vector<GroupStatus>& groups);

}  // namespace durability::store
