#include "runtime/network_change.hpp"

#include <algorithm>

namespace durability::runtime {
namespace {

// An address of ours that it sends to is gone. Fast DDS hears another one in each network that we
// share, and sends to one of them what it never sends to the other; on this host it is told all.
// One that has not sent anything yet may have chosen any that it was told.
bool is_stranded(const service::PeerRoute& peer,
                 std::span<const IpAddress> known,
                 std::span<const net::Interface> available) {
    const auto is_up = [&](IpAddress address) {
        return std::ranges::find(available, address, &net::Interface::address) != available.end();
    };
    std::vector<IpAddress> reached = peer.reaches_us_at;
    // No peer depends on an IPv6 address that was never announced, such as a temporary one.
    std::erase_if(reached, [&](const IpAddress& address) {
        return address.is_v6() && !address.is_loopback() && !address.matches_any(known);
    });
    if (reached.empty()) return !known.empty() && std::ranges::none_of(known, is_up);
    const bool is_on_this_host = std::ranges::any_of(reached, [&](IpAddress address) {
        const auto at = std::ranges::find(available, address, &net::Interface::address);
        return at != available.end() && at->loopback;
    });
    return !is_on_this_host && !std::ranges::all_of(reached, is_up);
}

bool is_beside(const net::Interface& interface, const service::PeerRoute& peer) {
    return !interface.netmask.is_unspecified() &&
           std::ranges::any_of(peer.at, [&](IpAddress address) {
               return Network{interface.address, interface.netmask}.contains(address);
           });
}

// Until now the peer, behind a router, sent to an interface that was `used`. Of one beside us a
// default route says nothing: it is not there, and forgets us while the cable is out.
bool was_routed(const service::PeerRoute& peer, std::span<const net::Interface> used) {
    const auto is_reached = [&](const net::Interface& one) {
        return std::ranges::find(peer.reaches_us_at, one.address) != peer.reaches_us_at.end();
    };
    return std::ranges::any_of(used, is_reached) &&
           std::ranges::none_of(used, [&](const auto& one) { return is_beside(one, peer); });
}

// Whether the peer could find another participant there: the interface leads to it, or may do so,
// being new. One that was there before and leads elsewhere is no reason to be somebody else: the
// cable may be put back.
bool may_lead_to(const net::Interface& interface,
                 const service::PeerRoute& peer,
                 std::span<const IpAddress> known,
                 std::span<const net::Interface> used) {
    if (interface.loopback) return false;
    // A link that comes up has its link-local address long before the one that the peer knows.
    const auto is_alike = [&](const IpAddress& reached) {
        return reached.family() == interface.address.family() &&
               (reached.is_link_local() || !interface.address.is_link_local());
    };
    if (!peer.reaches_us_at.empty() && std::ranges::none_of(peer.reaches_us_at, is_alike))
        return false;
    if (std::ranges::find(known, interface.address) == known.end()) return true;
    return is_beside(interface, peer) ||
           (interface.address == peer.reached_from && was_routed(peer, used));
}

}  // namespace

NetworkChange judge_change(std::span<const IpAddress> known,
                           std::span<const net::Interface> used,
                           std::span<const net::Interface> available,
                           std::span<const net::Interface> chosen,
                           std::span<const service::PeerRoute> peers) {
    const bool any_cut_off = std::ranges::any_of(peers, [&](const service::PeerRoute& peer) {
        return is_stranded(peer, known, available) &&
               std::ranges::any_of(chosen, [&](const net::Interface& interface) {
                   return may_lead_to(interface, peer, known, used);
               });
    });
    if (any_cut_off) return NetworkChange::replaced;
    return std::ranges::equal(used, chosen) ? NetworkChange::none : NetworkChange::extended;
}

std::vector<IpAddress> with_addresses(std::span<const IpAddress> known,
                                      std::span<const net::Interface> chosen) {
    std::vector<IpAddress> all(known.begin(), known.end());
    for (const net::Interface& interface : chosen) {
        if (!interface.loopback) all.push_back(interface.address);
    }
    std::ranges::sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
}

}  // namespace durability::runtime
