// A topic's latest messages and its versions, as JSON for the page.
#pragma once

#include "state/state_source.hpp"

#include "base/time.hpp"

#include <string>

namespace durability::ctl {

// Reads the topic, which may take long. Messages that were recorded under DDS Security are left out
// unless `shows_protected` is set.
[[nodiscard]] std::string messages_json(state::StateSource& source,
                                        const std::string& topic,
                                        WallTime now,
                                        bool shows_protected);

}  // namespace durability::ctl
