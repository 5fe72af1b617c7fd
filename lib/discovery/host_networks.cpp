#include "discovery/host_networks.hpp"

#include "base/invariant.hpp"

#include <algorithm>

namespace durability::discovery {
namespace {

bool contains_any(const Network& network, std::span<const IpAddress> addresses) {
    return std::ranges::any_of(addresses,
                               [&](const IpAddress& address) { return network.contains(address); });
}

bool has_routable_subnet(int link, std::span<const Network> own) {
    return std::ranges::any_of(own, [&](const Network& network) {
        return network.link == link && !network.address.is_link_local();
    });
}

bool is_on_network(const Network& network,
                   std::span<const Network> own,
                   std::span<const IpAddress> addresses) {
    if (contains_any(network, addresses)) return true;
    const auto is_on_link_by = [&](IpFamily family) {
        return network.link != 0 && std::ranges::any_of(addresses, [&](const IpAddress& address) {
                   return address.family() == family && link_of(address, own) == network.link;
               });
    };
    // A participant with an IPv4 address on the link is not on the link's other IPv4 subnets.
    if (is_on_link_by(IpFamily::v4)) return network.address.is_v6();
    return is_on_link_by(IpFamily::v6);
}

}  // namespace

int link_of(const IpAddress& address, std::span<const Network> own) {
    if (address.zone() != 0) return address.zone();
    const auto found = std::ranges::find_if(own, [&](const Network& network) {
        return network.contains(address) || network.address.matches(address);
    });
    return found == own.end() ? 0 : found->link;
}

void place_link_local(std::vector<Locator>& locators,
                      const IpAddress& source,
                      std::span<const Network> own,
                      std::span<const Locator> announced_by_us) {
    const int link = link_of(source, own);
    const auto is_shared = [&](const Network& network) {
        const auto is_inside = [&](const Locator& one) { return network.contains(one.ip()); };
        return network.link == link && network.address.is_v6() &&
               !network.address.is_link_local() && std::ranges::any_of(locators, is_inside) &&
               std::ranges::any_of(announced_by_us, is_inside);
    };
    if (std::ranges::any_of(own, is_shared))
        std::erase_if(locators, [](const Locator& one) { return one.ip().is_link_local(); });
    for (Locator& one : locators) {
        if (one.ip().is_link_local()) one.zone = link != 0 ? link : link_of(one.ip(), own);
    }
}

void split_networks(std::span<const Network> own,
                    std::span<const IpAddress> addresses,
                    Location& location) {
    location.networks.clear();
    location.other_networks.clear();
    for (const Network& network : own) {
        const IpAddress& address = network.address;
        // network.ipv6 does not change the location of a participant on an IPv4 network.
        if (address.is_v6() && !location.has_ipv6 && !location.has_only_loopback) continue;
        if (address.is_link_local() && has_routable_subnet(network.link, own)) continue;
        // fe80::/64 is on every link, so this host's address there stands for the link.
        const Network subnet{address.is_link_local() ? address : address.masked(network.netmask),
                             network.netmask};
        auto& list =
            is_on_network(network, own, addresses) ? location.networks : location.other_networks;
        if (address.is_v4() || std::ranges::find(list, subnet) == list.end())
            list.push_back(subnet);
    }
}

void identify_host(std::span<const Network> own,
                   std::span<const IpAddress> sources,
                   std::span<const Locator> announced,
                   Location& location) {
    if (!invariant(!sources.empty(), "a remote participant has an address")) return;
    std::vector<IpAddress>& addresses = location.host_addresses;
    addresses.assign(sources.begin(), sources.end());
    // An announced address on another link may be a private one that other hosts have too.
    for (const Locator& locator : announced) {
        const IpAddress address = locator.ip();
        const int link = address.is_link_local() ? 0 : link_of(address, own);
        const auto is_on_link = [&](const IpAddress& source) {
            return link_of(source, own) == link;
        };
        if (link != 0 && std::ranges::any_of(sources, is_on_link)) addresses.push_back(address);
    }
    std::ranges::sort(addresses);
    addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
    location.host = to_string(addresses.front());
}

}  // namespace durability::discovery
