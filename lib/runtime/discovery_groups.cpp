#include "runtime/discovery_groups.hpp"

#include "host/container_bridges.hpp"
#include "host/group_members.hpp"

#include "base/clock.hpp"
#include "wire/locator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>

namespace durability::runtime {
namespace {

// Nodes of other domains use the same group, and only the kernel's table shows that they start.
constexpr Duration review_period = std::chrono::seconds{1};
// A value waits this long for the writers of new participants, so a container's must be found by
// then.
constexpr Duration bridge_period = std::chrono::milliseconds{100};

std::vector<IpAddress> spdp_groups(IpFamily family) {
    if (family == IpFamily::v4) return {IpAddress(wire::spdp_multicast_address)};
    return {wire::spdp_ipv6_groups.begin(), wire::spdp_ipv6_groups.end()};
}

// The kernel only counts a group's members. A daemon that chooses its interfaces also joins this
// unused group on each, so that no daemon takes itself or another one for a node.
IpAddress daemon_group(IpFamily family) {
    return family == IpFamily::v4 ? IpAddress(0xefff7f01U)
                                  : IpAddress::v6(0xff02ULL << 48U, 0xffff'efff'7f01U);
}

}  // namespace

bool is_discovery_group(const IpAddress& group) {
    return std::ranges::any_of(spdp_groups(group.family()), [&](const IpAddress& one) {
        return one.octets() == group.octets();
    });
}

DiscoveryGroups::DiscoveryGroups(boost::asio::io_context& context,
                                 DomainSockets& sockets,
                                 bool has_named_interfaces,
                                 Announce announce)
    : sockets_(sockets),
      has_named_interfaces_(has_named_interfaces),
      announce_(std::move(announce)),
      timer_(context) {
    if (!has_named_interfaces_) {
        socket_of(IpFamily::v4).share_memberships(IpFamily::v4);
        if (sockets_.has_ipv6) socket_of(IpFamily::v6).share_memberships(IpFamily::v6);
    }
    on_links_changed();
}

net::UdpSocket& DiscoveryGroups::socket_of(IpFamily family) const {
    return family == IpFamily::v6 ? *sockets_.multicast_v6 : *sockets_.multicast;
}

void DiscoveryGroups::on_links_changed() {
    const std::vector<net::Link> all = net::system_links();
    const std::set<int> bridges = net::container_bridges(all);
    links_.clear();
    for (const net::Interface& one : sockets_.interfaces) {
        const bool is_bridge = bridges.contains(one.index);
        const bool is_empty =
            is_bridge && std::ranges::count(all, one.index, &net::Link::master) == 0;
        if (!one.loopback && one.has_groups() && (!is_empty || has_named_interfaces_) &&
            std::ranges::count(links_, one.index, &discovery::GroupLink::index) == 0)
            links_.push_back({one.index, is_bridge});
    }
    review();
}

void DiscoveryGroups::on_participants(std::size_t count) {
    if (count <= std::exchange(participants_, count) || has_named_interfaces_ || links_.size() < 2)
        return;
    const auto is_joined_alone = [this](const discovery::GroupLink& link) {
        return chosen_.contains(link.index) && !link.has_local_members;
    };
    if (std::ranges::any_of(links_, is_joined_alone)) review();
}

void DiscoveryGroups::review() {
    next_review_ = after(system_now().mono, review_period);
    if (has_named_interfaces_) {
        chosen_.clear();
        for (const discovery::GroupLink& link : links_)
            chosen_.insert(link.index);
    } else {
        find_local_members();
        chosen_ = policy_.choose(links_);
    }
    join_only(chosen_);
    wait();
}

void DiscoveryGroups::find_local_members() {
    net::GroupMembers members = net::group_members(IpFamily::v4);
    if (sockets_.has_ipv6) members.merge(net::group_members(IpFamily::v6));
    for (discovery::GroupLink& link : links_) {
        link.has_local_members = false;
        for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
            for (const IpAddress& group : spdp_groups(family)) {
                if (members[{link.index, group}] > members[{link.index, daemon_group(family)}])
                    link.has_local_members = true;
            }
        }
    }
}

// The daemon's group is joined first and left last, so that no daemon ever counts a node too many.
void DiscoveryGroups::join_only(const std::set<int>& chosen) {
    std::map<std::pair<int, IpFamily>, net::Interface> wanted;
    for (const net::Interface& one : sockets_.interfaces) {
        if (one.has_groups() && (one.loopback || chosen.contains(one.index)))
            wanted.try_emplace({one.index, one.address.family()}, one);
    }
    // A socket has few memberships, so those of interfaces that were removed are given back too.
    std::erase_if(joined_, [&](const auto& entry) {
        if (wanted.contains(entry.first)) return false;
        const IpFamily family = entry.first.second;
        for (const IpAddress& group : spdp_groups(family))
            socket_of(family).leave(group, entry.second);
        socket_of(family).leave(daemon_group(family), entry.second);
        return true;
    });
    // Where a join fails, only unicast peers and the answers to announcements are discovered.
    for (const auto& [key, one] : wanted) {
        net::UdpSocket& socket = socket_of(key.second);
        const bool is_counted = !has_named_interfaces_ && !one.loopback;
        if (joined_.contains(key) || (is_counted && !socket.join(daemon_group(key.second), one)))
            continue;
        for (const IpAddress& group : spdp_groups(key.second))
            std::ignore = socket.join(group, one);
        joined_.emplace(key, one);
    }
}

bool DiscoveryGroups::is_heard(const discovery::GroupLink& link) const {
    return link.has_local_members || chosen_.contains(link.index);
}

std::set<int> DiscoveryGroups::unheard_bridges() const {
    std::set<int> bridges;
    for (const discovery::GroupLink& link : links_) {
        if (link.leads_to_containers && !is_heard(link)) bridges.insert(link.index);
    }
    return bridges;
}

void DiscoveryGroups::wait() {
    timer_.cancel();
    if (has_named_interfaces_ || links_.size() < 2) return;
    timer_.expires_after(unheard_bridges().empty() ? review_period : bridge_period);
    timer_.async_wait(
        [this, alive = std::weak_ptr(alive_)](const boost::system::error_code& error) {
            if (error || alive.expired()) return;
            if (system_now().mono >= next_review_) {
                review();
            } else {
                wait();
            }
            if (const std::set<int> bridges = unheard_bridges(); !bridges.empty())
                announce_(bridges);
        });
}

std::vector<std::string> DiscoveryGroups::remarks(const discovery::Spdp& spdp) const {
    std::set<std::string> used;
    std::set<std::string> unheard;
    for (const net::Interface& one : sockets_.interfaces) {
        const auto link = std::ranges::find(links_, one.index, &discovery::GroupLink::index);
        if (link != links_.end() && !link->leads_to_containers && !is_heard(*link)) {
            const Network network{one.address, one.netmask};
            const auto is_there = [&](const auto& entry) {
                const discovery::Sighting& sighting = entry.second.sighting;
                return !sighting.is_local && !entry.second.is_client() &&
                       std::ranges::any_of(sighting.sources, [&](const IpAddress& source) {
                           return !source.is_link_local() && network.contains(source);
                       });
            };
            if (std::ranges::any_of(spdp.participants(), is_there)) unheard.insert(one.name);
        } else if (link != links_.end() || one.loopback) {
            used.insert(one.name);
        }
    }
    std::vector<std::string> sentences;
    sentences.reserve(unheard.size());
    for (const std::string& name : unheard) {
        sentences.push_back(fmt::format(
            "the nodes of this host do not use {0}, so the daemon receives no multicast there: new "
            "participants on {0} are discovered up to 3 s late. To ignore {0}, set "
            "network.interfaces: [{1}]. Adding {0} to that list removes the delay, but lets the "
            "nodes of this host discover those participants",
            name,
            fmt::join(used, ", ")));
    }
    return sentences;
}

}  // namespace durability::runtime
