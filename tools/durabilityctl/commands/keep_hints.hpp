// Why the daemon may lack a topic that `keep` was given: a typing error, or another domain.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/formats/topic_selector.hpp"

#include "model/status.hpp"

#include <string>

namespace durability::ctl {

// Lines that each begin with a line feed; empty if nothing stands out. `status` has all topics.
// `typed` is the first meaning of the operand.
[[nodiscard]] std::string hints_for_absent_topic(const Arguments& arguments,
                                                 const ServiceStatus& status,
                                                 const TopicSelector& topic,
                                                 const TopicSelector& typed);

}  // namespace durability::ctl
