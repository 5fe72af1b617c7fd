#include "model/host_port.hpp"

#include "model/ip_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include <arpa/inet.h>

namespace durability {
namespace {

tl::unexpected<HostPortError> host_error(std::string message, std::string hint) {
    return tl::unexpected(HostPortError{std::move(message), std::move(hint)});
}

bool consists_of(std::string_view text, std::string_view characters) {
    return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}

std::vector<std::string_view> labels_of_host(std::string_view host) {
    // A fully qualified name may end with a dot.
    if (host.ends_with('.')) host.remove_suffix(1);
    std::vector<std::string_view> labels;
    for (auto dot = host.find('.'); dot != std::string_view::npos; dot = host.find('.')) {
        labels.push_back(host.substr(0, dot));
        host.remove_prefix(dot + 1);
    }
    labels.push_back(host);
    return labels;
}

bool is_numeric_label(std::string_view label) {
    const bool is_hex = label.starts_with("0x") || label.starts_with("0X");
    return is_hex ? consists_of(label.substr(2), "0123456789abcdefABCDEF")
                  : consists_of(label, "0123456789");
}

// The resolver reads "192.0.2" and "0x7f000001" as addresses, and no top-level domain is a number.
// Three numbers and a fourth label, as in "192.0.2.l0", are a typing error too.
bool is_meant_as_address(const std::vector<std::string_view>& labels) {
    return is_numeric_label(labels.back()) ||
           (labels.size() == 4 && std::all_of(labels.begin(), labels.end() - 1, is_numeric_label));
}

// RFC 1123, and the underscore, which the names of containers often have.
bool is_host_label(std::string_view label) {
    constexpr std::size_t longest_label = 63;
    return consists_of(label, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") &&
           label.size() <= longest_label && !label.starts_with('-') && !label.ends_with('-');
}

std::optional<std::uint16_t> parse_port_number(std::string_view text) {
    std::uint16_t port = 0;
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, port);
    if (error != std::errc{} || stop != end || port == 0) return std::nullopt;
    return port;
}

}  // namespace

bool is_ipv6_address(std::string_view text) {
    if (text.starts_with('[')) text.remove_prefix(1);
    const std::string address(text.substr(0, text.find_first_of("]%")));
    std::array<unsigned char, sizeof(in6_addr)> octets{};
    return ::inet_pton(AF_INET6, address.c_str(), octets.data()) == 1;
}

tl::expected<HostPort, HostPortError> parse_host_port(std::string_view text) {
    if (is_ipv6_address(text)) {
        return host_error("is an IPv6 address, and IPv6 is not supported",
                          "write an IPv4 address or a host name");
    }
    if (text.find_first_of(",;") != std::string_view::npos)
        return host_error("is more than one host", "write each host as an entry of its own");

    const auto colon = text.find(':');
    const std::string_view host = text.substr(0, colon);
    HostPort result{std::string(host), parse_ipv4(host), std::nullopt};
    if (!result.address) {
        constexpr std::size_t longest_name = 254;  // with the final dot
        const auto labels = labels_of_host(host);
        if (is_meant_as_address(labels)) {
            return host_error("is not an IPv4 address",
                              "write four numbers from 0 to 255 without leading zeros");
        }
        if (host.size() > longest_name || !std::ranges::all_of(labels, is_host_label) ||
            std::ranges::count(text, ':') > 1 || text.find('/') != std::string_view::npos) {
            return host_error("is not an IPv4 address or host name, with or without a port",
                              "examples: 192.0.2.7, \"192.0.2.7:7410\", robot.local");
        }
    }
    if (colon == std::string_view::npos) return result;
    result.port = parse_port_number(text.substr(colon + 1));
    if (!result.port) return host_error("has no port from 1 to 65535 after the colon", {});
    return result;
}

std::string to_string(const HostPort& endpoint) {
    return endpoint.port ? fmt::format("{}:{}", endpoint.host, *endpoint.port) : endpoint.host;
}

}  // namespace durability
