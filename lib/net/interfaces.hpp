// The network interfaces a participant uses. Read from the system; called at start and on changes.
#pragma once

#include "durability/error.hpp"
#include "model/ip_address.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace durability::net {

struct Interface {
    std::string name;
    int index{0};
    IpAddress address{};
    IpAddress netmask{};
    bool loopback{false};
    bool multicast{false};
    // Whether a group is spoken to there. VPNs have unicast peers only; loopback takes groups
    // without saying so.
    [[nodiscard]] bool has_groups() const { return multicast || loopback; }
    friend bool operator==(const Interface&, const Interface&) = default;
};

// Every IPv4 address of an interface that is up. Errors: io.
[[nodiscard]] Result<std::vector<Interface>> system_interfaces();

// The address of this machine that the kernel sends from to
// there; unspecified when no route leads there. Nothing is sent.
[[nodiscard]] IpAddress source_towards(IpAddress address);

// Those to use: the ones named (by interface name or address) in `wanted`; with nothing named, all
// of them, loopback last: some nodes keep to it. Names that are not there now are left out: an
// interface may come later. Pure.
[[nodiscard]] std::vector<Interface> select_interfaces(std::span<const Interface> available,
                                                       std::span<const std::string> wanted);

// The address of each that reaches everybody on its network. Pure.
[[nodiscard]] std::vector<IpAddress> broadcasts_of(std::span<const Interface> interfaces);

[[nodiscard]] std::vector<IpAddress> addresses_of(std::span<const Interface> interfaces);

}  // namespace durability::net
