// Whether the newest value of an instance is sent again, because an older one may have followed it
// (semantics.md, section 7). The order of two live writers is not corrected. Pure.
#pragma once

#include "service/replay/round/round.hpp"

namespace durability::service {

// For a sample that is not owed. The veto applies to a repeat too, which the caller checks.
[[nodiscard]] bool needs_repeat(const store::ListedSample& sample, const Round& round);

}  // namespace durability::service
