// The datagrams and fragments that a vendor's reader can take (fact sheet 12.5). Pure.
#pragma once

#include "model/guid.hpp"

#include <cstddef>
#include <cstdint>

namespace durability::rtps {

// The UDP payload of one Ethernet frame, with room for a tunnel header. A larger datagram travels
// in several packets, and is lost with any of them.
inline constexpr std::size_t ethernet_packet = 1'452;

struct DatagramLimits {
    // Octets of a datagram with one sample or fragment. A repair therefore always gets the first
    // submessage of each datagram through, and the reader requests the others again.
    std::size_t packet{ethernet_packet};
    // One fragment and its headers fit `packet`. A sample's fragment size can never change, because
    // Fast DDS would put a delayed fragment of the old size at the wrong offset.
    std::uint16_t fragment_size{1'344};
    // False: one fragment per DATA_FRAG. Dust DDS 0.16 assembles wrong bytes if a retransmitted
    // fragment overlaps a DATA_FRAG of several.
    bool packs_fragments{false};
    // The reader may be configured to truncate every datagram above `packet`, without announcing
    // it.
    bool may_truncate{false};
};

[[nodiscard]] constexpr DatagramLimits datagram_limits(VendorId vendor) {
    if (vendor == vendor::eprosima) {
        // maxMessageSize is also the size of the receive buffer. Values from 1200 up are supported.
        return {
            .packet = 1'200, .fragment_size = 1'016, .packs_fragments = true, .may_truncate = true};
    }
    return {.packs_fragments = vendor == vendor::eclipse || vendor == vendor::own};
}

}  // namespace durability::rtps
