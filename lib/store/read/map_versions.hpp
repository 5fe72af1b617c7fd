// The versions of all maps, for the status.
#pragma once

#include "model/topic_history.hpp"
#include "store/read/topics.hpp"

#include <vector>

namespace durability::store {

// Newest first within a topic.
[[nodiscard]] std::vector<MapVersion> list_map_versions(const StoreContext& store,
                                                        const VersionTable& versions);

}  // namespace durability::store
