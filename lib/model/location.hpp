// Where a participant is and how it is reached, seen from the daemon's host, and the encodings in
// which the store keeps that. Plain values.
#pragma once

#include "base/bytes.hpp"
#include "model/ip_address.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability {

// Names a configured discovery server. Unlike its GUID prefix, the id survives its restarts.
using ServerId = std::uint32_t;

struct Scope {
    // The servers that have listed the participant. Empty: it uses simple discovery.
    std::vector<ServerId> servers{};
    // The transports on which the participant receives samples.
    bool has_udp{true};
    bool has_tcp{false};
    friend bool operator==(const Scope&, const Scope&) = default;
};

// An address with its netmask.
struct Network {
    IpAddress address{};
    IpAddress netmask{};
    int link{0};  // the index of the interface; 0 if unknown, and in a Location
    [[nodiscard]] bool contains(const IpAddress& other) const {
        return address.masked(netmask) == other.masked(netmask);
    }
    friend bool operator==(const Network&, const Network&) = default;
};

// The default is a participant on this host that is on every network.
struct Location {
    bool is_local{true};
    // The participant communicates within its own host only.
    bool is_confined{false};
    // Empty for this host and for an unknown one. Otherwise the host's address: robots that were
    // installed from one image have the same host name.
    std::string host{};
    // The participant announces loopback addresses only, perhaps because the host had no others.
    bool has_only_loopback{false};
    // A local participant: it uses no multicast, and so meets only the unicast peers of other
    // hosts. A remote one: it is such a peer.
    bool is_unicast_peer{false};
    // The subnets of the daemon's host at that time, split into those that the participant is on
    // and the rest. Both are empty if that is unknown. IPv4 subnets come first.
    std::vector<Network> networks{};
    std::vector<Network> other_networks{};
    Scope scope{};  // not part of encode(): it is stored in a record of its own
    // Not local, but in another network namespace of this machine, behind one of its bridges.
    bool is_in_container{false};
    // The address families that the participant uses.
    bool has_ipv4{true};
    bool has_ipv6{false};
    // Of a remote participant with IPv6: all addresses that are known to be its host's, ascending.
    std::vector<IpAddress> host_addresses{};

    // The participant shares the daemon's kernel, so no link between the two can fail.
    [[nodiscard]] bool is_on_this_machine() const { return is_local || is_in_container; }
    friend bool operator==(const Location&, const Location&) = default;
};

// Without the scope, and without what encode_ipv6() has.
[[nodiscard]] Buffer encode(const Location& location);
[[nodiscard]] std::optional<Location> decode_location(ByteView bytes);
// The families, the IPv6 subnets and `host_addresses`. Empty if all these have their defaults.
[[nodiscard]] Buffer encode_ipv6(const Location& location);
// Replaces those members. Damaged bytes leave a location without any family.
void apply_ipv6(Location& location, ByteView bytes);
[[nodiscard]] Buffer encode(const Scope& scope);
[[nodiscard]] std::optional<Scope> decode_scope(ByteView bytes);

}  // namespace durability
