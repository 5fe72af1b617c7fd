// The UDP sockets of all processes in this network namespace, as the kernel lists them.
#pragma once

#include "model/ip_address.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace durability::net {

struct BoundSocket {
    IpAddress address{};  // unspecified for every address
    std::uint16_t port{0};
    std::uint64_t inode{0};
};

// Unconnected sockets only. Nothing if /proc cannot be read.
[[nodiscard]] std::optional<std::vector<BoundSocket>> bound_udp_sockets(
    IpFamily family = IpFamily::v4);

}  // namespace durability::net
