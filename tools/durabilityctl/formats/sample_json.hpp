// A stored sample as `dump` and `echo --json` print it.
#pragma once

#include "state/topic_samples.hpp"

#include <cstdint>
#include <string>

namespace durability::ctl {

// The members of a sample in JSON, without the braces around them and without its payload.
[[nodiscard]] std::string sample_members(std::uint32_t domain, const state::VisitedSample& visited);

}  // namespace durability::ctl
