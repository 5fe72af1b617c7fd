// The stored form of an address of either family (lib/store/LOG-FORMAT.md).
#pragma once

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "model/ip_address.hpp"

namespace durability {

inline constexpr std::size_t stored_address_size = 20;

// Sixteen octets, with IPv4 as ::ffff:a.b.c.d, and the zone.
inline void write_address(ByteWriter& out, const IpAddress& address) {
    IpAddress::Octets octets = address.octets();
    if (address.is_v4()) octets[10] = octets[11] = 0xff;
    out.bytes(octets);
    out.i32(address.zone());
}

[[nodiscard]] inline IpAddress read_address(ByteReader& in) {
    const IpAddress::Octets octets = in.octets<16>();
    const IpAddress address = IpAddress::v6(octets).in_zone(in.i32());
    if (!address.is_v4_mapped()) return address;
    return ByteReader(ByteView(octets).last(4), std::endian::big).u32();
}

}  // namespace durability
