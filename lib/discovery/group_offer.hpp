// Who is told that the daemon listens on the discovery multicast group. Cyclone DDS then sends each
// announcement once instead of three times, and never by unicast (rtps-interop.md, 1.3). Pure.
#pragma once

#include "discovery/participant_data.hpp"
#include "discovery/sighting.hpp"

namespace durability::discovery {

// Only a peer on this host whose multicast is known to work: a link to another host may start to
// drop multicast at any time. A confined node announces no group.
[[nodiscard]] inline bool is_offered_group(const ParticipantData& peer, const Sighting& sighting) {
    return peer.vendor == vendor::eclipse && sighting.is_local && sighting.uses_multicast &&
           !peer.metatraffic_multicast.empty();
}

}  // namespace durability::discovery
