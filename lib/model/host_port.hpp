// HOST[:PORT], as network.peers and network.discovery_servers have it. Resolves no name.
#pragma once

#include "model/ip_address.hpp"

#include <tl/expected.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace durability {

// The port of a Fast DDS discovery server, where none is given.
inline constexpr std::uint16_t default_discovery_server_port = 11'811;

struct HostPort {
    std::string host;                  // a host name or an address, as written but without brackets
    std::optional<IpAddress> address;  // empty if `host` is a name
    std::optional<std::uint16_t> port;
    // The interface behind the '%' of a link-local address; empty for all other hosts.
    [[nodiscard]] std::string interface_name() const;
    friend bool operator==(const HostPort&, const HostPort&) = default;
};

struct HostPortError {
    std::string message;  // continues a sentence that begins with the refused text
    std::string hint;     // may be empty
};

// "192.0.2.7", "192.0.2.7:7410", "fc94::2", "[fe80::2%eth0]:7410" or "robot.local:11811". A
// mistyped address, such as "192.0.2.300", is an error and not a name.
[[nodiscard]] tl::expected<HostPort, HostPortError> parse_host_port(std::string_view text,
                                                                    std::uint16_t least_port = 1);
// The same where IPv6 is not supported, as for fleet servers.
[[nodiscard]] tl::expected<HostPort, HostPortError> parse_ipv4_host_port(std::string_view text);
[[nodiscard]] std::string to_string(const HostPort& endpoint);

[[nodiscard]] bool is_interface_name(std::string_view text);
// "2001:db8::7", "fe80::1%eth0", "2001:db8::/64" or "[2001:db8::7]:7410".
[[nodiscard]] bool is_ipv6_address(std::string_view text);

}  // namespace durability
