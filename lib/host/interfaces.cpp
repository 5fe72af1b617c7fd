#include "host/interfaces.hpp"

#include "host/container_bridges.hpp"
#include "host/ipv6_addresses.hpp"
#include "host/socket_address.hpp"

#include "base/unique_fd.hpp"
#include "model/ip_address.hpp"

#include <algorithm>
#include <cerrno>
#include <memory>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::net {
namespace {

// Adds the states, and sorts, because the kernel lists the newest address first.
void append_ipv6(std::vector<Interface> found, std::vector<Interface>& result) {
    const std::vector<Ipv6Address> states = system_ipv6_addresses();
    const std::vector<Link> links = system_links();
    std::ranges::sort(found, {}, &Interface::address);
    for (Interface& one : found) {
        const auto state = std::ranges::find_if(states, [&](const Ipv6Address& other) {
            return other.link == one.index && other.address == one.address;
        });
        // The port of a bridge has a link-local address, at which it receives nothing.
        const auto link = std::ranges::find(links, one.index, &Link::index);
        const bool is_port = link != links.end() && link->master != 0;
        if (state == states.end() || (is_port && one.address.is_link_local())) continue;
        one.is_tentative = state->is_tentative;
        one.is_expiring = state->is_expiring;
        result.push_back(std::move(one));
    }
}

bool is_worth_announcing(const Interface& one, std::span<const Interface> available) {
    const auto is_better = [&](const Interface& other) {
        return other.index == one.index && other.address.is_v6() &&
               !other.address.is_link_local() && !other.is_expiring;
    };
    return !one.is_expiring &&
           (!one.address.is_link_local() || std::ranges::none_of(available, is_better));
}

}  // namespace

Result<std::vector<Interface>> system_interfaces(bool with_ipv6) {
    ::ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return fail(Errc::io, "list network interfaces", errno);
    const std::unique_ptr<::ifaddrs, decltype(&::freeifaddrs)> list(first, &::freeifaddrs);

    std::vector<Interface> result;
    std::vector<Interface> of_ipv6;
    for (const ::ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr) continue;
        const bool is_ipv6 = with_ipv6 && entry->ifa_addr->sa_family == AF_INET6;
        if (!is_ipv6 && entry->ifa_addr->sa_family != AF_INET) continue;
        if ((entry->ifa_flags & IFF_UP) == 0U) continue;
        Interface interface;
        interface.name = entry->ifa_name;
        interface.index = static_cast<int>(::if_nametoindex(entry->ifa_name));
        interface.address = SocketAddress(entry->ifa_addr).ip();
        if (entry->ifa_netmask != nullptr)
            interface.netmask = SocketAddress(entry->ifa_netmask).ip();
        interface.loopback = (entry->ifa_flags & IFF_LOOPBACK) != 0U;
        interface.multicast = (entry->ifa_flags & IFF_MULTICAST) != 0U;
        (is_ipv6 ? of_ipv6 : result).push_back(std::move(interface));
    }
    if (!of_ipv6.empty()) append_ipv6(std::move(of_ipv6), result);
    return result;
}

int interface_index(const std::string& name) {
    return static_cast<int>(::if_nametoindex(name.c_str()));
}

IpAddress source_towards(IpAddress address) {
    const UniqueFd socket(::socket(socket_domain(address.family()), SOCK_DGRAM | SOCK_CLOEXEC, 0));
    if (address.is_v6()) prefer_stable_source(socket.get());
    SocketAddress name(address, 7400);  // any port will do
    ::socklen_t size = name.size();
    if (::connect(socket.get(), name.data(), size) != 0 ||
        ::getsockname(socket.get(), name.data(), &size) != 0)
        return {};
    return name.ip();
}

std::vector<Interface> select_interfaces(std::span<const Interface> available,
                                         std::span<const std::string> wanted) {
    std::vector<Interface> chosen;
    const auto is_chosen = [&](const Interface& one) {
        const bool is_address_named = std::ranges::any_of(wanted, [&](const std::string& text) {
            return parse_ip(text) == one.address.in_zone(0);
        });
        const bool is_wanted = wanted.empty() || std::ranges::count(wanted, one.name) > 0;
        return !one.is_tentative &&
               (is_address_named || (is_wanted && is_worth_announcing(one, available)));
    };
    for (const IpFamily family : {IpFamily::v4, IpFamily::v6}) {
        for (const bool is_last : {false, true}) {
            std::ranges::copy_if(available, std::back_inserter(chosen), [&](const Interface& one) {
                return one.address.family() == family &&
                       is_last == (wanted.empty() && one.loopback) && is_chosen(one);
            });
        }
    }
    return chosen;
}

std::vector<IpAddress> broadcasts_of(std::span<const Interface> interfaces) {
    // Networks of one or two hosts have none.
    constexpr std::uint32_t two_hosts = 0xfffffffeU;
    std::vector<IpAddress> result;
    for (const Interface& interface : interfaces) {
        const std::uint32_t netmask = interface.netmask.v4();
        if (netmask != 0 && netmask < two_hosts)
            result.emplace_back(interface.address.v4() | ~netmask);
    }
    return result;
}

std::vector<IpAddress> addresses_of(std::span<const Interface> interfaces) {
    std::vector<IpAddress> result;
    for (const Interface& interface : interfaces)
        result.push_back(interface.address);
    return result;
}

}  // namespace durability::net
