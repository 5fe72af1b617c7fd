// On which network interfaces the daemon joins the discovery group if network.interfaces is empty.
// Linux gives a group's datagrams from an interface to every socket at that port once any socket
// has joined there. So a join would let local nodes discover peers on an interface that they do not
// use. No sockets, no clock.
#pragma once

#include <set>
#include <span>

namespace durability::discovery {

// An interface with multicast, other than loopback.
struct GroupLink {
    int index{0};
    bool leads_to_containers{false};
    bool has_local_members{false};  // a process of this host other than a daemon has joined there
};

class JoinPolicy {
  public:
    // Returns the indexes of the links to join.
    [[nodiscard]] std::set<int> choose(std::span<const GroupLink> links);

  private:
    // The links that local nodes had joined when some last ran. The next nodes are likely the same.
    std::set<int> used_by_nodes_;
};

}  // namespace durability::discovery
