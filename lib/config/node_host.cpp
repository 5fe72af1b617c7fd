#include "config/node_host.hpp"

#include <cstring>
#include <filesystem>
#include <memory>

#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <unistd.h>

namespace durability::config {
namespace {

IpAddress ip_of_interface(const ::sockaddr& address, int family) {
    if (family == AF_INET) {
        ::sockaddr_in v4{};
        std::memcpy(&v4, &address, sizeof v4);
        return ntohl(v4.sin_addr.s_addr);
    }
    IpAddress::Octets octets{};
    std::memcpy(
        octets.data(), &reinterpret_cast<const ::sockaddr_in6&>(address).sin6_addr, octets.size());
    return IpAddress::v6(octets);
}

std::vector<InterfaceAddress> own_interface_addresses() {
    ::ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) return {};
    const std::unique_ptr<::ifaddrs, decltype(&::freeifaddrs)> list(first, &::freeifaddrs);
    std::vector<InterfaceAddress> addresses;
    for (const ::ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
        if (entry->ifa_addr == nullptr || entry->ifa_netmask == nullptr) continue;
        const int family = entry->ifa_addr->sa_family;
        if ((family != AF_INET && family != AF_INET6) || (entry->ifa_flags & IFF_UP) == 0U)
            continue;
        addresses.push_back({entry->ifa_name,
                             ip_of_interface(*entry->ifa_addr, family),
                             ip_of_interface(*entry->ifa_netmask, family)});
    }
    return addresses;
}

}  // namespace

NodeHost own_node_host() {
    std::error_code ignored;
    NodeHost host{{}, std::filesystem::current_path(ignored).string(), own_interface_addresses()};
    for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
        const std::string_view text = *entry;
        if (const std::size_t equals = text.find('='); equals != std::string_view::npos)
            host.variables.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    return host;
}

}  // namespace durability::config
