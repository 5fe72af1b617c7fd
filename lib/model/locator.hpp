// Where datagrams go (RTPS 2.5, 9.3.2).
#pragma once

#include "model/ip_address.hpp"

#include <array>
#include <compare>
#include <cstdint>
#include <string>

namespace durability {

enum class LocatorKind : std::int32_t {
    invalid = -1,
    udp_v4 = 1,
    udp_v6 = 2,
    tcp_v4 = 4,  // of Fast DDS
    shared_memory = 16
};

struct Locator {
    std::int32_t kind{-1};  // a LocatorKind, or a kind we do not know and ignore
    std::uint32_t port{0};
    std::array<std::uint8_t, 16> address{};  // IPv4 in the last four octets
    int zone{0};                             // see IpAddress::zone(); not on the wire
    friend auto operator<=>(const Locator&, const Locator&) = default;

    [[nodiscard]] constexpr bool is_udp_v4() const {
        return kind == static_cast<std::int32_t>(LocatorKind::udp_v4) && port > 0 && port <= 65535;
    }
    [[nodiscard]] constexpr bool is_udp_v6() const {
        return kind == static_cast<std::int32_t>(LocatorKind::udp_v6) && port > 0 && port <= 65535;
    }
    [[nodiscard]] constexpr bool is_udp() const { return is_udp_v4() || is_udp_v6(); }
    // A TCP locator has the TCP port in the low 16 bits of `port`, and an RTPS port, the logical
    // port, in the high 16 bits.
    [[nodiscard]] constexpr bool is_tcp_v4() const {
        return kind == static_cast<std::int32_t>(LocatorKind::tcp_v4) && physical_port() > 0;
    }
    [[nodiscard]] constexpr std::uint16_t physical_port() const {
        return static_cast<std::uint16_t>(port);
    }
    [[nodiscard]] constexpr std::uint16_t logical_port() const {
        return static_cast<std::uint16_t>(port >> 16U);
    }
    [[nodiscard]] constexpr IpAddress ip() const {
        if (kind == static_cast<std::int32_t>(LocatorKind::udp_v6))
            return IpAddress::v6(address).in_zone(zone);
        return (std::uint32_t{address[12]} << 24U) | (std::uint32_t{address[13]} << 16U) |
               (std::uint32_t{address[14]} << 8U) | address[15];
    }
    [[nodiscard]] constexpr bool is_multicast() const { return is_udp() && ip().is_multicast(); }
    [[nodiscard]] static constexpr Locator udp(const IpAddress& host, std::uint16_t udp_port) {
        const LocatorKind of_family = host.is_v6() ? LocatorKind::udp_v6 : LocatorKind::udp_v4;
        return {static_cast<std::int32_t>(of_family), udp_port, host.octets(), host.zone()};
    }
    [[nodiscard]] static constexpr Locator udp_v4(std::uint32_t ipv4_address,
                                                  std::uint16_t udp_port) {
        return udp(ipv4_address, udp_port);
    }
    [[nodiscard]] static constexpr Locator tcp_v4(std::uint32_t ipv4_address,
                                                  std::uint16_t physical,
                                                  std::uint16_t logical) {
        Locator locator = udp_v4(ipv4_address, physical);
        locator.kind = static_cast<std::int32_t>(LocatorKind::tcp_v4);
        locator.port |= std::uint32_t{logical} << 16U;
        return locator;
    }
};

// "127.0.0.1:7410", "[::1]:7410", or the kind and hex digits for an unknown kind.
[[nodiscard]] std::string to_string(const Locator& locator);

}  // namespace durability
