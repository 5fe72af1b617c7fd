#include "net/host_name.hpp"

#include <cstring>

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::net {

HostAddresses resolve_host(const std::string& name) {
    ::addrinfo hints{};
    hints.ai_family = AF_INET;
    hints.ai_socktype = SOCK_DGRAM;
    ::addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(name.c_str(), nullptr, &hints, &found); error != 0)
        return tl::unexpected(std::string(::gai_strerror(error)));
    std::vector<IpAddress> addresses;
    for (const ::addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
        ::sockaddr_in address{};
        std::memcpy(&address, entry->ai_addr, sizeof address);
        addresses.push_back(ntohl(address.sin_addr.s_addr));
    }
    ::freeaddrinfo(found);
    return addresses;
}

}  // namespace durability::net
