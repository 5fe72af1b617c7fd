// How a participant is discovered and reached. Participants whose scopes do not overlap never meet,
// so no history passes between them (rule H3 of lib/semantics.md). Pure.
#pragma once

#include "model/location.hpp"

namespace durability::discovery {

using durability::Scope;
using durability::ServerId;

[[nodiscard]] bool overlap(const Scope& left, const Scope& right);

}  // namespace durability::discovery
