// The IPv6 addresses of this host, with the states that getifaddrs(3) does not tell.
#pragma once

#include "model/ip_address.hpp"

#include <vector>

namespace durability::net {

struct Ipv6Address {
    IpAddress address;
    int link{0};               // the index of the interface
    bool is_tentative{false};  // duplicate address detection has not passed
    bool is_expiring{false};   // a temporary (privacy) or deprecated address
};

[[nodiscard]] std::vector<Ipv6Address> system_ipv6_addresses();

}  // namespace durability::net
