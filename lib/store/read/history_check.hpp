// Whether the samples that a reader can take are the whole history of its topic.
#pragma once

#include "store/tables/segment_table.hpp"

namespace durability::store {

// `has_unread_folders`: the store may have samples of which it does not know the topic.
[[nodiscard]] HistoryChecked check_history(const StoreContext& store,
                                           const CheckHistory& command,
                                           bool has_unread_folders);

}  // namespace durability::store
