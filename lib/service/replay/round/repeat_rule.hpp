// Whether the newest value of an instance is sent again, because an older one may have followed it
// (semantics.md, section 7). The order of two live writers is not corrected. Pure.
#pragma once

#include "service/replay/round/round.hpp"

namespace durability::service {

// For a sample that is not owed. The caller checks the veto.
[[nodiscard]] bool needs_repeat(const store::ListedSample& sample, const Round& round);
// Whether the sample follows a certainly older value of its instance from the daemon. That value
// has overwritten what the veto protects, so the veto does not stop the repeat.
[[nodiscard]] bool corrects_daemon(const store::ListedSample& sample, const Round& round);

}  // namespace durability::service
