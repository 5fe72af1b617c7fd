// limits.sample_size and limits.buffers: if only one of them is set, the other follows.
#pragma once

#include "config/loader.hpp"

namespace durability::config {

// A derived limit gets the origin of the one that was set. Idempotent.
void derive_limits(Loaded& loaded);
// For a Config that a program has filled in: a limit counts as set if it is not the default.
[[nodiscard]] Config with_derived_limits(Config config);

}  // namespace durability::config
