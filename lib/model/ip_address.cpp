#include "model/ip_address.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include <arpa/inet.h>

namespace durability {
namespace {

// Without a leading zero, which some take for an octal number.
std::optional<std::uint32_t> prefix_length(std::string_view text, std::uint32_t most) {
    const auto length = parse_integer<std::uint32_t>(text);
    return length && *length <= most && std::to_string(*length) == text ? length : std::nullopt;
}

bool read_address(int family, std::string_view text, void* address) {
    return text.find('\0') == std::string_view::npos &&
           ::inet_pton(family, std::string(text).c_str(), address) == 1;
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
    std::array<char, INET6_ADDRSTRLEN> buffer{};
    const std::string text =
        address.is_v4() ? ::inet_ntop(AF_INET, &octets[12], buffer.data(), buffer.size())
                        : ::inet_ntop(AF_INET6, octets.data(), buffer.data(), buffer.size());
    return address.zone() == 0 ? text : fmt::format("{}%{}", text, address.zone());
}

std::optional<IpAddress> parse_ipv4(std::string_view text) {
    std::uint32_t address = 0;
    if (!read_address(AF_INET, text, &address)) return std::nullopt;
    return ntohl(address);
}

std::optional<IpAddress> parse_ip(std::string_view text) {
    if (text.find(':') == std::string_view::npos) return parse_ipv4(text);
    IpAddress::Octets octets{};
    if (!read_address(AF_INET6, text, octets.data())) return std::nullopt;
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
    const auto prefix = prefix_length(text.substr(slash + 1), address->bits());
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
