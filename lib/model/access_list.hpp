// Which addresses may take part in a domain (the option `access`). Pure.
#pragma once

#include "durability/config.hpp"
#include "model/ip_address.hpp"
#include "model/locator.hpp"

#include <cstdint>
#include <vector>

namespace durability {

// What `access` says of the domain: its own entry, else that for all, else everybody.
[[nodiscard]] AccessRule access_of(const Config& config, std::uint32_t domain);

class AccessList {
  public:
    AccessList() = default;  // everybody
    // `own`: the addresses of this machine. They and loopback are refused only where `deny` names
    // the address itself, or a network of loopback: whoever writes down the networks of others does
    // not think of the processes beside the daemon.
    AccessList(const AccessRule& rule, std::vector<IpAddress> own);

    // Nothing is taken from a refused address, and nothing is sent there. A group is nobody's.
    [[nodiscard]] bool refuses(const Locator& locator) const;
    // The entry of `deny` that refuses the address; null: none does.
    [[nodiscard]] const IpNetwork* denied_by(IpAddress address) const;

  private:
    [[nodiscard]] bool is_own(IpAddress address) const;

    std::vector<IpNetwork> allow_;
    std::vector<IpNetwork> deny_;
    std::vector<IpAddress> own_;
};

}  // namespace durability
