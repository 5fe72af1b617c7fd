#include "net/interfaces.hpp"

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

std::uint32_t ipv4_of(const ::sockaddr* address) {
    ::sockaddr_in in{};
    std::copy_n(reinterpret_cast<const unsigned char*>(address),
                sizeof in,
                reinterpret_cast<unsigned char*>(&in));
    return ntohl(in.sin_addr.s_addr);
}

}  // namespace

Result<std::vector<Interface>> system_interfaces() {
    ::ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return fail(Errc::io, "list network interfaces", errno);
    const std::unique_ptr<::ifaddrs, decltype(&::freeifaddrs)> list(first, &::freeifaddrs);

    std::vector<Interface> result;
    for (const ::ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != AF_INET) continue;
        if ((entry->ifa_flags & IFF_UP) == 0U) continue;
        Interface interface;
        interface.name = entry->ifa_name;
        interface.index = static_cast<int>(::if_nametoindex(entry->ifa_name));
        interface.address = ipv4_of(entry->ifa_addr);
        if (entry->ifa_netmask != nullptr) interface.netmask = ipv4_of(entry->ifa_netmask);
        interface.loopback = (entry->ifa_flags & IFF_LOOPBACK) != 0U;
        interface.multicast = (entry->ifa_flags & IFF_MULTICAST) != 0U;
        result.push_back(std::move(interface));
    }
    return result;
}

IpAddress source_towards(IpAddress address) {
    const UniqueFd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    ::sockaddr_in name{};
    name.sin_family = AF_INET;
    name.sin_port = htons(7400);  // any will do
    name.sin_addr.s_addr = htonl(address.v4());
    ::socklen_t size = sizeof name;
    auto* const generic = reinterpret_cast<::sockaddr*>(&name);
    if (::connect(socket.get(), generic, size) != 0 ||
        ::getsockname(socket.get(), generic, &size) != 0)
        return 0;
    return ntohl(name.sin_addr.s_addr);
}

std::vector<Interface> select_interfaces(std::span<const Interface> available,
                                         std::span<const std::string> wanted) {
    std::vector<Interface> chosen;
    const auto copy_if = [&](auto predicate) {
        std::ranges::copy_if(available, std::back_inserter(chosen), predicate);
    };
    if (!wanted.empty()) {
        copy_if([&](const Interface& interface) {
            return std::ranges::any_of(wanted, [&](const std::string& text) {
                return text == interface.name || text == to_string(interface.address);
            });
        });
        return chosen;
    }
    copy_if([](const Interface& interface) { return !interface.loopback; });
    copy_if([](const Interface& interface) { return interface.loopback; });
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
