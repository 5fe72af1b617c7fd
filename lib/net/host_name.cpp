#include "net/host_name.hpp"

#include "host/socket_address.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::net {

HostAddresses resolve_host(const std::string& name, bool with_ipv6) {
    ::addrinfo hints{};
    hints.ai_family = with_ipv6 ? AF_UNSPEC : AF_INET;
    hints.ai_socktype = SOCK_DGRAM;
    ::addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(name.c_str(), nullptr, &hints, &found); error != 0)
        return tl::unexpected(std::string(::gai_strerror(error)));
    std::vector<IpAddress> addresses;
    for (const ::addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
        const IpAddress address = SocketAddress(entry->ai_addr).ip();
        const bool lacks_zone = address.is_link_local() && address.zone() == 0;
        if (!lacks_zone && !address.is_v4_mapped()) addresses.push_back(address);
    }
    ::freeaddrinfo(found);
    if (addresses.empty()) return tl::unexpected(std::string("the name has no usable address"));
    return addresses;
}

}  // namespace durability::net
