#include "model/host_port.hpp"

#include "base/strings.hpp"
#include "model/ip_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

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
    return split(host, ".");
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

tl::expected<HostPort, HostPortError> with_port(HostPort host,
                                                std::string_view digits,
                                                std::uint16_t least_port) {
    host.port = parse_integer<std::uint16_t>(digits);
    if (host.port >= least_port) return host;
    return host_error(fmt::format("has no port from {} to 65535 after the colon", least_port), {});
}

tl::expected<HostPort, HostPortError> parse_ipv6_host(std::string_view text,
                                                      std::uint16_t least_port) {
    std::string_view host = text;
    std::string_view rest;
    if (const auto end = text.find(']'); text.starts_with('[') && end != std::string_view::npos) {
        host = text.substr(1, end - 1);
        rest = text.substr(end + 1);
    }
    const auto percent = host.find('%');
    const auto address = parse_ip(host.substr(0, percent));
    if (!address || !address->is_v6() || !(rest.empty() || rest.starts_with(':'))) {
        return host_error("is not an IPv6 address, with or without a port",
                          "examples: \"2001:db8::7\", \"[2001:db8::7]:7410\"; write an IPv4 "
                          "address without ::ffff:");
    }
    HostPort result{std::string(host), address, std::nullopt};
    if (address->is_link_local() && !is_interface_name(result.interface_name())) {
        return host_error("is a link-local address without the name of an interface",
                          fmt::format("write it as {}%eth0", to_string(*address)));
    }
    if (!address->is_link_local() && percent != std::string_view::npos)
        return host_error("names an interface, but is not a link-local address", {});
    return rest.empty() ? result : with_port(result, rest.substr(1), least_port);
}

}  // namespace

std::string HostPort::interface_name() const {
    const auto percent = host.find('%');
    return percent == std::string::npos ? std::string() : host.substr(percent + 1);
}

bool is_interface_name(std::string_view text) {
    return text.size() < 16 &&
           consists_of(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+@");
}

bool is_ipv6_address(std::string_view text) {
    if (text.starts_with('[')) text.remove_prefix(1);
    const auto address = parse_ip(text.substr(0, text.find_first_of("]%/")));
    return address && address->is_v6();
}

tl::expected<HostPort, HostPortError> parse_host_port(std::string_view text,
                                                      std::uint16_t least_port) {
    if (text.find_first_of(",;") != std::string_view::npos)
        return host_error("is more than one host", "write each host as an entry of its own");
    if (is_meant_as_ipv6(text)) return parse_ipv6_host(text, least_port);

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
    return with_port(result, text.substr(colon + 1), least_port);
}

tl::expected<HostPort, HostPortError> parse_ipv4_host_port(std::string_view text) {
    if (!is_ipv6_address(text)) return parse_host_port(text);
    return host_error("is an IPv6 address, and IPv6 is not supported",
                      "write an IPv4 address or a host name");
}

std::string to_string(const HostPort& endpoint) {
    if (endpoint.port && endpoint.address && endpoint.address->is_v6())
        return fmt::format("[{}]:{}", endpoint.host, *endpoint.port);
    return endpoint.port ? fmt::format("{}:{}", endpoint.host, *endpoint.port) : endpoint.host;
}

}  // namespace durability
