#include "model/ipv4.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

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

std::string ipv4_text(std::uint32_t address) {
    return fmt::format("{}.{}.{}.{}",
                       address >> 24U,
                       (address >> 16U) & 255U,
                       (address >> 8U) & 255U,
                       address & 255U);
}

std::optional<std::uint32_t> parse_ipv4(std::string_view text) {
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

tl::expected<Ipv4Network, NotANetwork> parse_network(std::string_view text) {
    const auto slash = text.find('/');
    const auto address = parse_ipv4(text.substr(0, slash));
    if (!address) {
        return tl::unexpected(
            NotANetwork{"is not an IPv4 address or network", "examples: 192.0.2.7, 192.0.2.0/24"});
    }
    if (slash == std::string_view::npos) return Ipv4Network{*address, 32};
    const auto prefix = small_number(text.substr(slash + 1), 32);
    if (!prefix) {
        return tl::unexpected(NotANetwork{"has no prefix length from 0 to 32 after the slash",
                                          "a network of 256 addresses has 24: " +
                                              to_string(Ipv4Network{*address & 0xffff'ff00U, 24})});
    }
    const std::uint32_t mask = *prefix == 0 ? 0 : ~std::uint32_t{0} << (32U - *prefix);
    const Ipv4Network network{*address & mask, *prefix};
    if (network.address != *address) {
        return tl::unexpected(
            NotANetwork{"is an address inside a network",
                        fmt::format("write {} for the network, or {} for the machine",
                                    to_string(network),
                                    text.substr(0, slash))});
    }
    return network;
}

std::string to_string(const Ipv4Network& network) {
    const std::string text = ipv4_text(network.address);
    return network.prefix == 32 ? text : fmt::format("{}/{}", text, network.prefix);
}

}  // namespace durability
