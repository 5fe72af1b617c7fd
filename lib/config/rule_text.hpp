// A rule as it is written in a file.
#pragma once

#include "durability/config.hpp"

#include <string>

namespace durability::config {

// What a rule has to say beside its `topic`, `serve`, `storage` and `flush` to be like one of the
// configuration for the topic: lines of YAML. Empty: nothing. The new rule requests the topic, so
// it takes over neither `after: crash` nor the hold that goes with it.
[[nodiscard]] std::string other_options(const Config& config,
                                        TopicRule rule,
                                        const std::string& topic);

}  // namespace durability::config
