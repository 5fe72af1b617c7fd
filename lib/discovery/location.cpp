#include "discovery/location.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

bool share_network(const std::vector<Network>& left, const std::vector<Network>& right) {
    return std::ranges::find_first_of(left, right) != left.end();
}

bool share_host(const Location& left, const Location& right) {
    if (left.is_local || right.is_local) return left.is_local == right.is_local;
    return !left.host.empty() && have_same_host(left, right);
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

bool has_host_address(const Location& location, const std::string& text) {
    return std::ranges::any_of(location.host_addresses,
                               [&](const IpAddress& one) { return to_string(one) == text; });
}

std::vector<Network> ipv4_subnets(std::vector<Network> networks) {
    std::erase_if(networks, [](const Network& one) { return one.address.is_v6(); });
    return networks;
}

bool has_unknown_networks(const Location& location) {
    return location.networks.empty() && location.other_networks.empty();
}

}  // namespace

bool could_discover(const Location& writer, const Location& reader) {
    if (!overlap(writer.scope, reader.scope)) return false;
    if (writer.is_local && reader.is_local) return true;
    // Also within another host: the data would leave that host on its way through the daemon.
    if (writer.is_confined || reader.is_confined) return false;
    if (share_host(writer, reader)) return true;
    // A writer that starts before the host has a network does not show whether it is confined.
    if (writer.has_only_loopback) return false;
    // The host has a network by now, and the reader does not use it.
    if (reader.has_only_loopback && !reader.other_networks.empty()) return false;
    if (is_unlisted_for(writer, reader) || is_unlisted_for(reader, writer)) return false;
    return share_network(writer.networks, reader.networks) ||
           (!is_off_networks_of(writer, reader) && !is_off_networks_of(reader, writer));
}

bool could_reach(const Location& writer, const Location& reader) {
    if (!could_discover(writer, reader)) return false;
    if (!(writer.has_ipv4 && reader.has_ipv4) && !(writer.has_ipv6 && reader.has_ipv6))
        return false;
    if (share_host(writer, reader)) return true;
    if (reader.has_only_loopback) return false;
    return has_unknown_networks(writer) || share_network(writer.networks, reader.networks);
}

bool have_same_host(const Location& left, const Location& right) {
    return left.host == right.host || has_host_address(left, right.host) ||
           has_host_address(right, left.host) ||
           std::ranges::find_first_of(left.host_addresses, right.host_addresses) !=
               left.host_addresses.end();
}

bool have_same_networks(const Location& left, const Location& right) {
    if (left.has_ipv6 == right.has_ipv6) return left.networks == right.networks;
    const std::vector<Network> subnets = ipv4_subnets(left.networks);
    return !subnets.empty() && subnets == ipv4_subnets(right.networks);
}

bool is_same_place(const Location& left, const Location& right) {
    Location renamed = right;
    renamed.host = left.host;
    renamed.host_addresses = left.host_addresses;
    return have_same_host(left, right) && left == renamed;
}

}  // namespace durability::discovery
