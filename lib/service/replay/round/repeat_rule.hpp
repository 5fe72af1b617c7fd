// When the newest value of an instance is sent again (rule H2 of semantics.md). A reader keeps what
// arrives last, and nothing orders the daemon's samples against those of live writers. Pure; each
// rule has a named row in tests/service/repeat_rule_test.cpp.
#pragma once

#include "service/replay/round/round.hpp"

namespace durability::service {

// Whether the sample is the newest of its instance, and an older one may have followed it.
[[nodiscard]] bool needs_repeat(const store::ListedSample& sample, const Round& round);
// For a sample that is not sent: whether an older value may have followed it, and only the risk of
// overwriting a value that the store lacks prevents the repeat.
[[nodiscard]] bool is_repeat_withheld(const store::ListedSample& sample, const Round& round);

}  // namespace durability::service
