// Makes a peer forget a handshake whose Final was lost. Cyclone DDS never repeats that message, and
// takes this participant for authenticated, so it obeys only a protected goodbye. It gets one under
// keys that serve no other purpose, and begins a new handshake with the next announcement.
#pragma once

#include "security/authentication/handshake.hpp"

#include "rtps/outbox.hpp"

#include <cstdint>
#include <vector>

namespace durability::security {

// The datagrams with the keys and the goodbye. They have to be repeated, each time with a greater
// `count`: the peer drops a goodbye that it reads before it has installed the keys.
[[nodiscard]] std::vector<rtps::Transmit> abort_handshake(const HandshakeContext& context,
                                                          Agreement unproven,
                                                          const rtps::DestinationPtr& destination,
                                                          std::int32_t count);

}  // namespace durability::security
