// A domain's memberships in the discovery groups. With network.interfaces it joins on those.
// Otherwise discovery::JoinPolicy chooses, and the domain also hears the groups wherever a local
// node has joined them. Containers on a bridge where it hears nothing get frequent announcements
// instead, which they answer by unicast. Loop thread.
#pragma once

#include "discovery/join_policy.hpp"
#include "discovery/spdp.hpp"
#include "net/asio.hpp"
#include "runtime/domain_sockets.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace durability::runtime {

[[nodiscard]] bool is_discovery_group(const IpAddress& group);

class DiscoveryGroups {
  public:
    // Repeats the last announcements on the interfaces with these indexes.
    using Announce = std::function<void(const std::set<int>&)>;

    // `sockets` has a multicast socket, and outlives this object.
    DiscoveryGroups(boost::asio::io_context& context,
                    DomainSockets& sockets,
                    bool has_named_interfaces,
                    Announce announce);

    // The domain's interfaces, or the ports of a bridge, may have changed.
    void on_links_changed();
    // The number of discovered participants. A new one may be a local node that has just started.
    void on_participants(std::size_t count);
    // For the operator: a sentence for each network with participants whose multicast is not heard.
    [[nodiscard]] std::vector<std::string> remarks(const discovery::Spdp& spdp) const;

  private:
    void review();
    void find_local_members();
    void join_only(const std::set<int>& chosen);
    void wait();
    [[nodiscard]] bool is_heard(const discovery::GroupLink& link) const;
    [[nodiscard]] std::set<int> unheard_bridges() const;
    [[nodiscard]] net::UdpSocket& socket_of(IpFamily family) const;

    DomainSockets& sockets_;
    bool has_named_interfaces_;
    Announce announce_;
    boost::asio::steady_timer timer_;
    // A wait that has expired already runs its handler after the destructor.
    std::shared_ptr<const bool> alive_{std::make_shared<const bool>(true)};
    discovery::JoinPolicy policy_;
    std::vector<discovery::GroupLink> links_;
    std::set<int> chosen_;                                       // of `links_`
    std::map<std::pair<int, IpFamily>, net::Interface> joined_;  // also loopback
    MonoTime next_review_{};
    std::size_t participants_{0};
};

}  // namespace durability::runtime
