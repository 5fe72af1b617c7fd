// A socket address of either family, in the form that system calls take and fill.
#pragma once

#include "model/locator.hpp"

#include <cstring>

#include <netinet/in.h>
#include <sys/socket.h>

namespace durability::net {

[[nodiscard]] constexpr int socket_domain(IpFamily family) {
    return family == IpFamily::v6 ? AF_INET6 : AF_INET;
}

[[nodiscard]] inline IpAddress from_in6(const ::in6_addr& address) {
    IpAddress::Octets octets{};
    std::memcpy(octets.data(), &address, octets.size());
    return IpAddress::v6(octets);
}

[[nodiscard]] inline ::in6_addr to_in6(const IpAddress& address) {
    ::in6_addr result{};
    std::memcpy(&result, address.octets().data(), sizeof result);
    return result;
}

class SocketAddress {
  public:
    SocketAddress() = default;
    SocketAddress(const IpAddress& host, std::uint16_t port) {
        if (host.is_v6()) {
            storage_ = {
                AF_INET6, htons(port), 0, to_in6(host), static_cast<std::uint32_t>(host.zone())};
        } else {
            const ::sockaddr_in v4{AF_INET, htons(port), {htonl(host.v4())}, {}};
            std::memcpy(&storage_, &v4, sizeof v4);
        }
    }
    // `address` is of AF_INET or AF_INET6.
    explicit SocketAddress(const ::sockaddr* address) {
        std::memcpy(
            &storage_,
            address,
            address->sa_family == AF_INET6 ? sizeof(::sockaddr_in6) : sizeof(::sockaddr_in));
    }

    [[nodiscard]] ::sockaddr* data() { return reinterpret_cast<::sockaddr*>(&storage_); }
    // Before the kernel has filled it, the size of the larger family.
    [[nodiscard]] ::socklen_t size() const {
        return storage_.sin6_family == AF_INET ? sizeof(::sockaddr_in) : sizeof storage_;
    }

    [[nodiscard]] IpAddress ip() const {
        if (storage_.sin6_family == AF_INET6)
            return from_in6(storage_.sin6_addr).in_zone(static_cast<int>(storage_.sin6_scope_id));
        ::sockaddr_in v4{};
        std::memcpy(&v4, &storage_, sizeof v4);
        return ntohl(v4.sin_addr.s_addr);
    }
    // Both families have the port at the same offset.
    [[nodiscard]] std::uint16_t port() const { return ntohs(storage_.sin6_port); }
    [[nodiscard]] Locator locator() const { return Locator::udp(ip(), port()); }

  private:
    ::sockaddr_in6 storage_{};
};

// Makes an IPv6 socket send from a stable address, not from a temporary one (RFC 5014).
inline void prefer_stable_source(int socket) {
    constexpr int prefer_public = 2;  // IPV6_PREFER_SRC_PUBLIC, which glibc does not define
    ::setsockopt(socket, IPPROTO_IPV6, IPV6_ADDR_PREFERENCES, &prefer_public, sizeof prefer_public);
}

}  // namespace durability::net
