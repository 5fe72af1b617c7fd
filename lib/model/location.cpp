#include "model/location.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "model/address_codec.hpp"
#include "model/location_flags.hpp"

#include <algorithm>

namespace durability {
namespace {

bool is_ipv6_network(const Network& network) {
    return network.address.is_v6();
}

void write_networks(ByteWriter& out, std::vector<Network> networks) {
    std::erase_if(networks, is_ipv6_network);
    out.varint(networks.size());
    for (const Network& network : networks) {
        out.u32(network.address.v4());
        out.u32(network.netmask.v4());
    }
}

std::vector<Network> read_networks(ByteReader& in) {
    std::vector<Network> networks;
    for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
        networks.push_back({in.u32(), in.u32()});
    return networks;
}

}  // namespace

Buffer encode(const Location& location) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.varint((location.is_local ? location_flag::local : 0U) |
               (location.is_confined ? location_flag::confined : 0U) |
               (location.has_only_loopback ? location_flag::loopback : 0U) |
               (location.is_unicast_peer ? location_flag::unicast : 0U) |
               (location.is_in_container ? location_flag::container : 0U));
    out.varint(location.host.size());
    for (const char character : location.host)
        out.u8(static_cast<std::uint8_t>(character));
    write_networks(out, location.networks);
    write_networks(out, location.other_networks);
    return bytes;
}

std::optional<Location> decode_location(ByteView bytes) {
    ByteReader in(bytes);
    Location location;
    const std::uint64_t flags = in.varint();
    location.is_local = (flags & location_flag::local) != 0;
    location.is_confined = (flags & location_flag::confined) != 0;
    location.has_only_loopback = (flags & location_flag::loopback) != 0;
    location.is_unicast_peer = (flags & location_flag::unicast) != 0;
    location.is_in_container = (flags & location_flag::container) != 0;
    const ByteView host = in.take(in.varint());
    location.host.assign(host.begin(), host.end());
    location.networks = read_networks(in);
    location.other_networks = read_networks(in);
    if (!in.ok() || in.remaining() != 0) return std::nullopt;
    return location;
}

Buffer encode_ipv6(const Location& location) {
    Buffer bytes;
    if (location.has_ipv4 && !location.has_ipv6 &&
        std::ranges::none_of(location.other_networks, is_ipv6_network))
        return bytes;
    ByteWriter out(bytes);
    out.u8(location.has_ipv4 ? 1 : 0);
    out.u8(location.has_ipv6 ? 1 : 0);
    for (const auto* networks : {&location.networks, &location.other_networks}) {
        out.varint(static_cast<std::uint64_t>(std::ranges::count_if(*networks, is_ipv6_network)));
        for (const Network& network : *networks) {
            if (!is_ipv6_network(network)) continue;
            write_address(out, network.address);
            out.bytes(network.netmask.octets());
        }
    }
    out.varint(location.host_addresses.size());
    for (const IpAddress& address : location.host_addresses)
        write_address(out, address);
    return bytes;
}

void apply_ipv6(Location& location, ByteView bytes) {
    std::erase_if(location.networks, is_ipv6_network);
    std::erase_if(location.other_networks, is_ipv6_network);
    location.host_addresses.clear();
    location.has_ipv4 = bytes.empty();
    location.has_ipv6 = false;
    if (bytes.empty()) return;
    Location read = location;
    ByteReader in(bytes);
    read.has_ipv4 = in.u8() != 0;
    read.has_ipv6 = in.u8() != 0;
    for (auto* networks : {&read.networks, &read.other_networks}) {
        for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
            networks->push_back({read_address(in), IpAddress::v6(in.octets<16>())});
    }
    for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
        read.host_addresses.push_back(read_address(in));
    if (in.ok() && in.remaining() == 0) location = std::move(read);
}

Buffer encode(const Scope& scope) {
    Buffer bytes;
    ByteWriter out(bytes);
    out.u8(scope.has_udp ? 1 : 0);
    out.u8(scope.has_tcp ? 1 : 0);
    for (const ServerId server : scope.servers)
        out.u32(server);
    return bytes;
}

std::optional<Scope> decode_scope(ByteView bytes) {
    ByteReader in(bytes);
    Scope scope;
    scope.has_udp = in.u8() != 0;
    scope.has_tcp = in.u8() != 0;
    while (in.ok() && in.remaining() > 0)
        scope.servers.push_back(in.u32());
    if (!in.ok()) return std::nullopt;
    return scope;
}

}  // namespace durability
