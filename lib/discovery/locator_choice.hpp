// Which of the addresses a participant announces is used. Pure.
#pragma once

#include "model/locator.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace durability::discovery {

// Whether the address is 255.255.255.255 or one of `broadcasts`.
[[nodiscard]] bool is_broadcast(const Locator& locator, std::span<const IpAddress> broadcasts);
[[nodiscard]] bool is_loopback(const Locator& locator);
// Whether they are loopback addresses; false when there are none.
[[nodiscard]] bool keeps_to_loopback(std::span<const Locator> unicast);
// Whether all that are no loopback addresses are among `own`, so that it is the same host.
[[nodiscard]] bool is_same_host(std::span<const Locator> unicast, std::span<const Locator> own);

// What a participant is reached at that announces `unicast`. One that was heard from loopback is on
// this host, whose other addresses may go while Fast DDS 2.9 announces them on: loopback stays.
[[nodiscard]] std::vector<Locator> reached_at(std::span<const Locator> unicast,
                                              const std::optional<Locator>& heard_at);

// The locator in `own` that a participant of this host reaches most directly: one whose address it
// announces itself in `unicast`, loopback first. Otherwise the IPv4 loopback, if it uses IPv4.
[[nodiscard]] std::optional<Locator> nearest_own(std::span<const Locator> unicast,
                                                 std::span<const Locator> own);

// One locator, because a process listens on each of them and would get everything twice. In this
// order: `current` while it is still announced (no flapping between the interfaces of one host);
// the one with the address a datagram of the participant came from, since that path is known to
// work; the first that is not loopback; the first. Unicast before multicast. UDPv4 before
// TCPv4, and TCP only at the address that a datagram came from, if one came. No address that
// reaches everybody: see is_broadcast(). The family of that datagram, or else IPv4, before the
// other; a link-local address after both, and only with its zone. Nothing when there is none.
[[nodiscard]] std::vector<Locator> choose_locators(std::span<const Locator> unicast,
                                                   std::span<const Locator> multicast,
                                                   const std::optional<Locator>& came_from,
                                                   std::span<const Locator> current = {},
                                                   std::span<const IpAddress> broadcasts = {});

}  // namespace durability::discovery
