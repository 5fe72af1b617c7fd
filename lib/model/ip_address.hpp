// IP addresses and networks of both families, and their texts. Pure.
#pragma once

#include <tl/expected.hpp>

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace durability {

enum class IpFamily : std::uint8_t {
    v4,
    v6
};

// IPv4 addresses sort before IPv6 addresses.
class IpAddress {
  public:
    using Octets = std::array<std::uint8_t, 16>;

    constexpr IpAddress() = default;  // 0.0.0.0
    // An IPv4 address in host byte order. The conversion loses nothing, so it is implicit.
    constexpr IpAddress(std::uint32_t number) : low_(number) {}
    [[nodiscard]] static constexpr IpAddress v6(std::uint64_t high, std::uint64_t low) {
        IpAddress address;
        address.family_ = IpFamily::v6;
        address.high_ = high;
        address.low_ = low;
        return address;
    }
    [[nodiscard]] static constexpr IpAddress v6(const Octets& octets) {
        IpAddress address = v6(0, 0);
        for (unsigned i = 0; i < 8; ++i) {
            address.high_ = address.high_ << 8U | octets[i];
            address.low_ = address.low_ << 8U | octets[8 + i];
        }
        return address;
    }
    [[nodiscard]] static constexpr IpAddress loopback(IpFamily family) {
        return family == IpFamily::v6 ? v6(0, 1) : IpAddress(0x7f000001U);
    }
    [[nodiscard]] static IpAddress netmask(IpFamily family, unsigned prefix);

    [[nodiscard]] constexpr IpFamily family() const { return family_; }
    [[nodiscard]] constexpr bool is_v4() const { return family_ == IpFamily::v4; }
    [[nodiscard]] constexpr bool is_v6() const { return family_ == IpFamily::v6; }
    [[nodiscard]] constexpr unsigned bits() const { return is_v6() ? 128 : 32; }
    // In host byte order; 0 for an IPv6 address.
    [[nodiscard]] constexpr std::uint32_t v4() const {
        return is_v4() ? static_cast<std::uint32_t>(low_) : 0;
    }
    // In network byte order, an IPv4 address in the last four.
    [[nodiscard]] constexpr Octets octets() const {
        Octets result{};
        for (unsigned i = 0; i < 8; ++i) {
            result[i] = static_cast<std::uint8_t>(high_ >> (56U - 8U * i));
            result[8 + i] = static_cast<std::uint8_t>(low_ >> (56U - 8U * i));
        }
        return result;
    }

    [[nodiscard]] constexpr bool is_unspecified() const { return high_ == 0 && low_ == 0; }
    [[nodiscard]] constexpr bool is_loopback() const {
        return is_v6() ? high_ == 0 && low_ == 1 : low_ >> 24U == 127U;
    }
    [[nodiscard]] constexpr bool is_multicast() const {
        return is_v6() ? high_ >> 56U == 0xffU : low_ >> 28U == 0xeU;
    }
    // fe80::/10.
    [[nodiscard]] constexpr bool is_link_local() const { return high_ >> 54U == 0x3faU; }
    // ::ffff:0:0/96.
    [[nodiscard]] constexpr bool is_v4_mapped() const {
        return high_ == 0 && low_ >> 32U == 0xffffU;
    }

    // The index of the interface on whose link a link-local address is valid (RFC 4007). 0 if that
    // is unknown, and for all other addresses.
    [[nodiscard]] constexpr int zone() const { return zone_; }
    [[nodiscard]] constexpr IpAddress in_zone(int index) const {
        IpAddress address = *this;
        address.zone_ = is_link_local() ? index : 0;
        return address;
    }
    // Equality, except that an unknown zone matches every zone.
    [[nodiscard]] constexpr bool matches(const IpAddress& other) const {
        return low_ == other.low_ && high_ == other.high_ && family_ == other.family_ &&
               (zone_ == other.zone_ || zone_ == 0 || other.zone_ == 0);
    }
    [[nodiscard]] bool matches_any(std::span<const IpAddress> others) const;
    // Keeps the family and the zone.
    [[nodiscard]] constexpr IpAddress masked(const IpAddress& mask) const {
        IpAddress address = *this;
        address.high_ &= mask.high_;
        address.low_ &= mask.low_;
        return address;
    }

    friend constexpr auto operator<=>(const IpAddress&, const IpAddress&) = default;

  private:
    IpFamily family_{IpFamily::v4};
    int zone_{0};
    std::uint64_t high_{0};
    std::uint64_t low_{0};
};

// "10.0.0.7", "fc94::2", or "fe80::1%3" with a zone.
[[nodiscard]] std::string to_string(const IpAddress& address);
// Four decimal numbers; nothing for anything else.
[[nodiscard]] std::optional<IpAddress> parse_ipv4(std::string_view text);
// An address of either family, without brackets and zone. Nothing for ::ffff:a.b.c.d.
[[nodiscard]] std::optional<IpAddress> parse_ip(std::string_view text);
// Whether the text begins with a bracket or with hex digits and has several colons, so that an
// error should speak of IPv6.
[[nodiscard]] bool is_meant_as_ipv6(std::string_view text);

struct IpNetwork {
    IpAddress address;    // zero behind the prefix, and without a zone
    unsigned prefix{32};  // bits that all its addresses share
    friend bool operator==(const IpNetwork&, const IpNetwork&) = default;

    [[nodiscard]] bool is_one_address() const { return prefix == address.bits(); }
    // False for an address of the other family.
    [[nodiscard]] bool has(const IpAddress& one) const {
        return one.masked(IpAddress::netmask(address.family(), prefix)).matches(address);
    }
};

struct NotANetwork {
    std::string message;  // without the text itself
    std::string hint;     // may be empty
};
// "10.0.0.7", "10.0.0.0/24", "fc94::2" or "fc94::/16".
[[nodiscard]] tl::expected<IpNetwork, NotANetwork> parse_network(std::string_view text);
[[nodiscard]] std::string to_string(const IpNetwork& network);

}  // namespace durability
