// Relates the addresses of a participant to `own`, the addresses of this host with their subnets
// and links. An IPv6 host has several addresses on each link, and link-local ones on all. Pure.
#pragma once

#include "model/location.hpp"
#include "model/locator.hpp"

#include <span>
#include <vector>

namespace durability::discovery {

// The index of the interface on whose link the address is; 0 if it is on none, or that is unknown.
[[nodiscard]] int link_of(const IpAddress& address, std::span<const Network> own);

// Gives the link-local locators the zone of the link that `source` is on. Removes them instead if
// the participant has another IPv6 address on that link in the subnet of one of `announced_by_us`:
// that is the address by which operators know the host, and list it in `access`.
void place_link_local(std::vector<Locator>& locators,
                      const IpAddress& source,
                      std::span<const Network> own,
                      std::span<const Locator> announced_by_us);

// Sets `networks` and `other_networks` for a participant at `addresses`; reads the families and
// `has_only_loopback`. For IPv6 a link is one network, which includes the link's IPv4 subnets.
void split_networks(std::span<const Network> own,
                    std::span<const IpAddress> addresses,
                    Location& location);

// Sets `host` and `host_addresses` of a remote participant with IPv6, so that they do not depend on
// which of its addresses was heard first. `sources` is not empty.
void identify_host(std::span<const Network> own,
                   std::span<const IpAddress> sources,
                   std::span<const Locator> announced,
                   Location& location);

}  // namespace durability::discovery
