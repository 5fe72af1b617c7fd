// What an announcement of ours says in each network. Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/ip_address.hpp"

#include <cstdint>

namespace durability::discovery {

// `announcement` is a datagram of our SPDP writer that goes out from `address`. Whoever hears it on
// another host may have no way to our other addresses, and Cyclone DDS 0.10 sends to the lowest one
// it is told: they are taken out. Loopback stays, unless `address` is link-local. Nothing is taken
// out of what goes out from loopback, which only this host hears, or from an address that is not
// announced, except the addresses of the other family.
void name_only(Buffer& announcement, IpAddress address);

}  // namespace durability::discovery
