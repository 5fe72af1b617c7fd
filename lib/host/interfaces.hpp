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
    // For IPv6: see Ipv6Address.
    bool is_tentative{false};
    bool is_expiring{false};
    // Whether a group is spoken to there. VPNs have unicast peers only; loopback takes groups
    // of IPv4 without saying so, and has no route for those of IPv6.
    [[nodiscard]] bool has_groups() const { return loopback ? address.is_v4() : multicast; }
    friend bool operator==(const Interface&, const Interface&) = default;
};

// Every IPv4 address of an interface that is up, and then the IPv6 addresses if these are wanted.
// Errors: io.
[[nodiscard]] Result<std::vector<Interface>> system_interfaces(bool with_ipv6 = false);

// 0 if there is no such interface.
[[nodiscard]] int interface_index(const std::string& name);

// The address of this machine that the kernel sends from to
// there; unspecified when no route leads there. Nothing is sent.
[[nodiscard]] IpAddress source_towards(IpAddress address);

// Those to use: the ones named (by interface name or address) in `wanted`; with nothing named, all
// of them, loopback last: some nodes keep to it. Names that are not there now are left out: an
// interface may come later. IPv6 follows IPv4, without tentative addresses. An expiring address, or
// a link-local one beside a lasting one, is used only if the address itself is named. Pure.
[[nodiscard]] std::vector<Interface> select_interfaces(std::span<const Interface> available,
                                                       std::span<const std::string> wanted);

// The address of each that reaches everybody on its network. Pure.
[[nodiscard]] std::vector<IpAddress> broadcasts_of(std::span<const Interface> interfaces);

[[nodiscard]] std::vector<IpAddress> addresses_of(std::span<const Interface> interfaces);

}  // namespace durability::net
