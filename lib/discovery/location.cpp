#include "discovery/location.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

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
