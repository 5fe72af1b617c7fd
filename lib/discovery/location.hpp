// Which participants could have discovered each other without the daemon (rule H3 of
// lib/semantics.md). Pure.
#pragma once

#include "discovery/scope.hpp"

namespace durability::discovery {

using durability::Location;
using durability::Network;

// False if scope, confinement or separate networks keep the two apart. `writer` may be old:
// networks count as separate only if the daemon's host was on both at once, so an address change
// separates nobody.
[[nodiscard]] bool could_discover(const Location& writer, const Location& reader);
// Like could_discover(), and the reader is on the writer's host or on a network that the writer
// had.
[[nodiscard]] bool could_reach(const Location& writer, const Location& reader);

}  // namespace durability::discovery
