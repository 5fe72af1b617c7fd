// DDS programs on this machine that the daemon cannot hear, because they are in another domain.
#pragma once

#include "durabilityctl/views/overview.hpp"
#include "host/bound_sockets.hpp"

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace durability::ctl {

struct Surroundings {
    std::set<std::uint32_t> domains;  // in which a program on this machine takes part
    std::string ros_domain_id;        // of the caller; empty: not set
};
[[nodiscard]] Surroundings look_around(std::string ros_domain_id);

// Pure. Every participant listens on the port that belongs to its domain
// (RTPS 2.5, 9.6.2.3). `handed_out`: ip_local_port_range; any program may have got one of these
// ports from the kernel, so they say nothing.
[[nodiscard]] std::set<std::uint32_t> domains_in_use(std::span<const net::BoundSocket> sockets,
                                                     const std::string& handed_out);
// Pure. What stands out beside the domains that the daemon serves.
[[nodiscard]] std::vector<Concern> concerns_of(const Surroundings& surroundings,
                                               const ServiceStatus& daemon);

}  // namespace durability::ctl
