#include "discovery/location.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

constexpr unsigned local_flag = 1;
constexpr unsigned confined_flag = 2;
constexpr unsigned loopback_flag = 4;
constexpr unsigned unicast_flag = 8;
constexpr unsigned container_flag = 16;

void write_networks(ByteWriter& out, const std::vector<Network>& networks) {
    out.varint(networks.size());
    for (const Network& network : networks) {
        out.u32(network.address);
        out.u32(network.netmask);
    }
}

std::vector<Network> read_networks(ByteReader& in) {
    std::vector<Network> networks;
    for (std::uint64_t left = in.varint(); left > 0 && in.ok(); --left)
        networks.push_back({in.u32(), in.u32()});
    return networks;
}

bool share_network(const std::vector<Network>& left, const std::vector<Network>& right) {
    return std::ranges::find_first_of(left, right) != left.end();
}

bool share_host(const Location& left, const Location& right) {
    if (left.is_local || right.is_local) return left.is_local == right.is_local;
    return !left.host.empty() && left.host == right.host;
}

bool is_unlisted_for(const Location& local, const Location& remote) {
    return local.is_local && local.is_unicast_peer && !remote.is_unicast_peer;
}

// A local participant is on a network of this host whenever that exists, so its networks say
// nothing about a remote participant that was seen at another time.
bool is_off_networks_of(const Location& one, const Location& remote) {
    return !remote.is_local && !one.networks.empty() &&
           share_network(one.other_networks, remote.networks);
}

bool has_unknown_networks(const Location& location) {
    return location.networks.empty() && location.other_networks.empty();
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

bool could_discover(const Location& writer, const Location& reader) {
    if (!overlap(writer.scope, reader.scope)) return false;
    if (writer.is_local && reader.is_local) return true;
    // Also within another host: the data would leave that host on its way through the daemon.
    if (writer.is_confined || reader.is_confined) return false;
    if (share_host(writer, reader)) return true;
    // The host has a network by now, and the reader does not use it.
    if (reader.has_only_loopback && !reader.other_networks.empty()) return false;
    if (is_unlisted_for(writer, reader) || is_unlisted_for(reader, writer)) return false;
    return share_network(writer.networks, reader.networks) ||
           (!is_off_networks_of(writer, reader) && !is_off_networks_of(reader, writer));
}

bool could_reach(const Location& writer, const Location& reader) {
    if (!could_discover(writer, reader)) return false;
    if (share_host(writer, reader)) return true;
    if (writer.has_only_loopback || reader.has_only_loopback) return false;
    return has_unknown_networks(writer) || share_network(writer.networks, reader.networks);
}

}  // namespace durability::discovery
