// A name such as "map" in `send` or `receive` is a DDS name, whereas durabilityctl also takes it
// for /map. This reports the ROS 2 topics that such a name may have been meant for.
#pragma once

#include "fleet/protocol/context.hpp"
#include "fleet/protocol/head.hpp"

namespace durability::fleet {

// Keeps the problem TopicMissed up to date. `site` is null while its topics are unknown.
void report_missed_names(Context& context, const Head* site);

}  // namespace durability::fleet
