// Which addresses may take part in a domain (the option `access`). Pure.
#pragma once

#include "durability/config.hpp"
#include "model/ip_address.hpp"
#include "model/location.hpp"
#include "model/locator.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability {

// What `access` says of the domain: its own entry, else that for all, else everybody.
[[nodiscard]] AccessRule access_of(const Config& config, std::uint32_t domain);

// `texts` are checked values of a list of networks.
[[nodiscard]] bool has_address(const std::vector<std::string>& texts, IpAddress address);

// What `network.reach` leaves of the network.
struct ReachLimit {
    Reach reach{Reach::all};
    std::vector<Network> subnets{};  // of this host
    std::vector<IpAddress> named{};  // the configured peers and discovery servers
    friend bool operator==(const ReachLimit&, const ReachLimit&) = default;
};

class AccessList {
  public:
    AccessList() = default;  // everybody
    // `own`: the addresses of this machine. They and loopback are refused only where `deny` names
    // the address itself, or a network of loopback: whoever writes down the networks of others does
    // not think of the processes beside the daemon.
    AccessList(const AccessRule& rule, std::vector<IpAddress> own, ReachLimit limit = {});

    // Nothing is taken from a refused address, and nothing is sent there. A group is nobody's.
    [[nodiscard]] bool refuses(const Locator& locator) const;
    // The entry of `deny` that refuses the address; null: none does.
    [[nodiscard]] const IpNetwork* denied_by(IpAddress address) const;
    // Whether `network.reach` alone refuses the address.
    [[nodiscard]] bool is_out_of_reach(IpAddress address) const;

  private:
    [[nodiscard]] bool is_own(IpAddress address) const;

    std::vector<IpNetwork> allow_;
    std::vector<IpNetwork> deny_;
    std::vector<IpAddress> own_;
    ReachLimit limit_;
};

}  // namespace durability
