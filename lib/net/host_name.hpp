// Name resolution.
#pragma once

#include "model/ip_address.hpp"

#include <tl/expected.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace durability::net {

// At least one address, or the reason why there is none.
using HostAddresses = tl::expected<std::vector<IpAddress>, std::string>;

// Blocks for as long as the system's resolver takes. Thread-safe.
[[nodiscard]] HostAddresses resolve_host(const std::string& name, bool with_ipv6);

}  // namespace durability::net
