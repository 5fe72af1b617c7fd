// The disposes that a writer's deletion implies under WRITER_DATA_LIFECYCLE autodispose. Cyclone
// DDS sends none: each of its readers derives them from the writer's end.
#pragma once

#include "store/tables/segment_table.hpp"

namespace durability::store {

// One dispose for each alive instance whose newest value is the writer's, unless the writer has
// unregistered it or another live writer holds it. Their numbers follow `command.disposes_after`.
[[nodiscard]] AppendBatch disposes_of(const SegmentTable& segments,
                                      const Group& group,
                                      const WriterGone& command);

}  // namespace durability::store
