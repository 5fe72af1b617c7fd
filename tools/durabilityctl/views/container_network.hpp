// Explains why a daemon in a container with a network of its own gives no crash cover.
#pragma once

#include "durabilityctl/views/overview.hpp"

#include <optional>

namespace durability::ctl {

// Looks at the caller's interfaces, which are the daemon's under `docker exec`. Nothing: the
// container has the host's network, or the daemon serves nodes inside it and sees no others.
[[nodiscard]] std::optional<Concern> container_network_concern(const ServiceStatus& daemon);

}  // namespace durability::ctl
