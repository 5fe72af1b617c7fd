#include "model/location.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

namespace durability {
namespace {

constexpr unsigned local_flag = 1;
constexpr unsigned confined_flag = 2;
constexpr unsigned loopback_flag = 4;
constexpr unsigned unicast_flag = 8;
constexpr unsigned container_flag = 16;

void write_networks(ByteWriter& out, const std::vector<Network>& networks) {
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
    out.varint((location.is_local ? local_flag : 0U) | (location.is_confined ? confined_flag : 0U) |
               (location.has_only_loopback ? loopback_flag : 0U) |
               (location.is_unicast_peer ? unicast_flag : 0U) |
               (location.is_in_container ? container_flag : 0U));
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
    location.is_local = (flags & local_flag) != 0;
    location.is_confined = (flags & confined_flag) != 0;
    location.has_only_loopback = (flags & loopback_flag) != 0;
    location.is_unicast_peer = (flags & unicast_flag) != 0;
    location.is_in_container = (flags & container_flag) != 0;
    const ByteView host = in.take(in.varint());
    location.host.assign(host.begin(), host.end());
    location.networks = read_networks(in);
    location.other_networks = read_networks(in);
    if (!in.ok() || in.remaining() != 0) return std::nullopt;
    return location;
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
