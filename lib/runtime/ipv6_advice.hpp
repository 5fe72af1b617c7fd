// Tells the operator when network.ipv6 does not fit the host. Loop thread.
#pragma once

#include "base/time.hpp"
#include "durability/event.hpp"

#include <cstdint>
#include <optional>

namespace durability::runtime {

// Whether a process on this host has an IPv6 socket at one of the domain's RTPS ports.
[[nodiscard]] bool has_ipv6_rtps_ports(std::uint16_t port_base, std::uint32_t domain);

// network.ipv6 is set on a host without IPv6.
[[nodiscard]] Event ipv6_unavailable(std::uint32_t domain);

// Looks for IPv6 nodes while network.ipv6 is off.
class Ipv6NodeSearch {
  public:
    Ipv6NodeSearch(std::uint16_t port_base, std::uint32_t domain)
        : port_base_(port_base), domain_(domain) {}

    // `is_idle`: the daemon knows no participant. Returns the warning at most once.
    [[nodiscard]] std::optional<Event> poll(bool is_idle, MonoTime now);

  private:
    std::uint16_t port_base_;
    std::uint32_t domain_;
    MonoTime next_look_{MonoTime::min()};
    bool were_ports_open_{false};  // at the last look
};

}  // namespace durability::runtime
