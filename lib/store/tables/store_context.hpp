// The references that the parts above the tables have in common. Each part names the other parts
// that it needs in a struct derived from this one.
#pragma once

#include "store/tables/segment_table.hpp"

namespace durability::store {

struct StoreContext {
    FileSystem& files_;
    const StoreOptions& options_;
    Reporter& reporter_;
    GroupTable& groups_;
    SegmentTable& segments_;
};

}  // namespace durability::store
