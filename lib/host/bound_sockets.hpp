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

// The id of the control group (version 2) in which the UDP socket at that port was made. Any user
// may ask, also for a process that /proc hides. 0: not known, as before Linux 5.8.
[[nodiscard]] std::uint64_t control_group_of_port(IpFamily family, std::uint16_t port);

}  // namespace durability::net
