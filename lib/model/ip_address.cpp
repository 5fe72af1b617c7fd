#include "model/ip_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include <arpa/inet.h>

namespace durability {
namespace {

// Decimal digits, without a leading zero, which some take for an octal number.
std::optional<std::uint32_t> small_number(std::string_view text, std::uint32_t most) {
    std::uint32_t value = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, value);
    const bool has_leading_zero = text.size() > 1 && text.front() == '0';
    if (error != std::errc{} || stop != end || has_leading_zero || value > most)
        return std::nullopt;
    return value;
}

}  // namespace

IpAddress IpAddress::netmask(IpFamily family, unsigned prefix) {
    const auto leading_ones = [](unsigned count) {
        return count >= 64 ? ~std::uint64_t{0} : ~(~std::uint64_t{0} >> count);
    };
    if (family == IpFamily::v4) return static_cast<std::uint32_t>(leading_ones(prefix) >> 32U);
    return v6(leading_ones(prefix), leading_ones(prefix - std::min(prefix, 64U)));
}

bool IpAddress::matches_any(std::span<const IpAddress> others) const {
    return std::ranges::any_of(others, [this](const IpAddress& other) { return matches(other); });
}

std::string to_string(const IpAddress& address) {
    const IpAddress::Octets octets = address.octets();
    if (address.is_v4())
        return fmt::format("{}.{}.{}.{}", octets[12], octets[13], octets[14], octets[15]);
    std::array<char, INET6_ADDRSTRLEN> buffer{};
    const std::string text = ::inet_ntop(AF_INET6, octets.data(), buffer.data(), buffer.size());
    return address.zone() == 0 ? text : fmt::format("{}%{}", text, address.zone());
}

std::optional<IpAddress> parse_ipv4(std::string_view text) {
    std::uint32_t address = 0;
    for (int part = 0; part < 4; ++part) {
        const auto dot = part < 3 ? text.find('.') : text.size();
        if (dot == std::string_view::npos) return std::nullopt;
        const auto octet = small_number(text.substr(0, dot), 255);
        if (!octet) return std::nullopt;
        address = address << 8U | *octet;
        text.remove_prefix(std::min(text.size(), dot + 1));
    }
    return address;
}

std::optional<IpAddress> parse_ip(std::string_view text) {
    if (text.find(':') == std::string_view::npos) return parse_ipv4(text);
    IpAddress::Octets octets{};
    if (text.find('\0') != std::string_view::npos ||
        ::inet_pton(AF_INET6, std::string(text).c_str(), octets.data()) != 1)
        return std::nullopt;
    const IpAddress address = IpAddress::v6(octets);
    if (address.is_v4_mapped()) return std::nullopt;
    return address;
}

bool is_meant_as_ipv6(std::string_view text) {
    const std::string_view first = text.substr(0, text.find(':'));
    return text.starts_with('[') ||
           (std::ranges::count(text, ':') > 1 &&
            first.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos);
}

tl::expected<IpNetwork, NotANetwork> parse_network(std::string_view text) {
    const auto slash = text.find('/');
    const auto address = parse_ip(text.substr(0, slash));
    if (!address && is_meant_as_ipv6(text)) {
        return tl::unexpected(NotANetwork{
            "is not an IPv6 address or network",
            "examples: 2001:db8::7, 2001:db8::/64; write an IPv4 address without ::ffff:"});
    }
    if (!address) {
        return tl::unexpected(
            NotANetwork{"is not an IPv4 address or network", "examples: 192.0.2.7, 192.0.2.0/24"});
    }
    if (slash == std::string_view::npos) return IpNetwork{*address, address->bits()};
    const auto prefix = small_number(text.substr(slash + 1), address->bits());
    if (!prefix && address->is_v6())
        return tl::unexpected(
            NotANetwork{"has no prefix length from 0 to 128 after the slash", {}});
    if (!prefix) {
        return tl::unexpected(
            NotANetwork{"has no prefix length from 0 to 32 after the slash",
                        "a network of 256 addresses has 24: " +
                            to_string(IpNetwork{address->masked(0xffff'ff00U), 24})});
    }
    const IpNetwork network{address->masked(IpAddress::netmask(address->family(), *prefix)),
                            *prefix};
    if (network.address != *address) {
        return tl::unexpected(
            NotANetwork{"is an address inside a network",
                        fmt::format("write {} for the network, or {} for the machine",
                                    to_string(network),
                                    text.substr(0, slash))});
    }
    return network;
}

std::string to_string(const IpNetwork& network) {
    const std::string text = to_string(network.address);
    return network.is_one_address() ? text : fmt::format("{}/{}", text, network.prefix);
}

}  // namespace durability
