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
// had, with an address family in common.
[[nodiscard]] bool could_reach(const Location& writer, const Location& reader);

// Their hosts have an address in common, or `host` is empty in both.
[[nodiscard]] bool have_same_host(const Location& left, const Location& right);
// If only one of the two has IPv6, their IPv4 subnets decide.
[[nodiscard]] bool have_same_networks(const Location& left, const Location& right);
// Equality, whichever of their host's addresses the two use.
[[nodiscard]] bool is_same_place(const Location& left, const Location& right);

}  // namespace durability::discovery
