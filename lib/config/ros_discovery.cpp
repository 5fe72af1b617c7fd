#include "config/ros_discovery.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/fastdds_environment.hpp"
#include "config/vendor_profiles.hpp"
#include "model/host_port.hpp"
#include "model/ip_address.hpp"
#include "wire/locator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>

namespace durability::config {
namespace {

constexpr const char* domain_variable = "ROS_DOMAIN_ID";
constexpr const char* localhost_variable = "ROS_LOCALHOST_ONLY";
constexpr const char* range_variable = "ROS_AUTOMATIC_DISCOVERY_RANGE";
constexpr const char* peers_variable = "ROS_STATIC_PEERS";
constexpr const char* servers_variable = "ROS_DISCOVERY_SERVER";
constexpr const char* easy_mode_variable = "ROS2_EASY_MODE";
constexpr const char* file_variable = "FASTDDS_ENVIRONMENT_FILE";
constexpr const char* security_variable = "ROS_SECURITY_ENABLE";
constexpr const char* keystore_variable = "ROS_SECURITY_KEYSTORE";

// Where Fast DDS runs the discovery server of a domain.
std::uint16_t server_port_of_domain(std::uint32_t domain) {
    return static_cast<std::uint16_t>(default_port_base + wire::PortMapping{}.domain_gain * domain +
                                      2);
}

// "UDPv4:[192.0.2.7]:11811" is "192.0.2.7:11811". An IPv6 address keeps its brackets.
std::string without_udp_prefix(std::string entry) {
    constexpr std::string_view prefix = "UDPv4:[";
    const std::size_t bracket = entry.find(']');
    const bool has_prefix = entry.starts_with(prefix) || entry.starts_with("UDPv6:[");
    if (!has_prefix || bracket == std::string::npos) return entry;
    if (entry.find(':', prefix.size()) < bracket) return entry.substr(prefix.size() - 1);
    return entry.erase(bracket, 1).substr(prefix.size());
}

// Why the daemon cannot reach a host that the nodes can; empty if there is no such reason.
std::string_view unsupported_transport(const std::string& entry) {
    if (entry.starts_with("TCPv")) return "a discovery server over TCP is not supported";
    return {};
}

tl::unexpected<Error> unusable(std::string_view variable,
                               std::string_view value,
                               std::string_view reason) {
    return fail(Errc::configuration,
                fmt::format("{}: '{}' {}", variable, printable(value, 80), reason));
}

Result<HostPort> host_in(std::string_view variable, const std::string& entry) {
    auto host = parse_host_port(entry);
    if (host) return *std::move(host);
    return unusable(
        variable,
        entry,
        host.error().message + "; the form is HOST[:PORT], with semicolons between hosts");
}

Result<std::string> server_in(const std::string& entry) {
    std::string text = without_udp_prefix(entry);
    // Since Fast DDS 3.2 a port below 420 is a domain id.
    constexpr std::uint16_t lowest_port = 420;
    const bool is_domain_0 = text.ends_with(":0") && !parse_ip(text);
    if (is_domain_0) text.resize(text.size() - 2);
    auto server = host_in(servers_variable, text);
    if (!server) return tl::unexpected(server.error());
    std::uint16_t port = is_domain_0 ? 0 : server->port.value_or(default_discovery_server_port);
    if (port < lowest_port) {
        if (port > highest_ros_domain)
            return unusable(
                servers_variable, entry, "has neither a port nor a domain id after the colon");
        port = server_port_of_domain(port);
    }
    if (const auto address = server->address; address && address->is_unspecified())
        server->host = to_string(IpAddress::loopback(address->family()));
    server->port = port;
    return to_string(*server);
}

Result<std::string> peer_in(const std::string& entry) {
    const auto peer = host_in(peers_variable, entry);
    if (!peer) return tl::unexpected(peer.error());
    return entry;
}

class DiscoveryReader {
  public:
    explicit DiscoveryReader(RosEnvironment environment) : environment_(std::move(environment)) {}

    Result<RosDiscovery> read(const NodeHost& host) && {
        read_environment_file();
        std::erase_if(environment_, [](const auto& one) { return one.second.value.empty(); });
        ignore_unknown_variables();
        if (auto read = read_domain(); !read) return tl::unexpected(read.error());
        read_range();
        if (auto read = read_keystore(); !read) return tl::unexpected(read.error());
        if (auto read = read_servers(); !read) return tl::unexpected(read.error());
        if (!result_.servers.empty()) ignore(peers_variable, "the nodes use a discovery server");
        if (auto read = read_hosts(peers_variable, peer_in, result_.peers); !read)
            return tl::unexpected(read.error());
        add_vendor_profiles(environment_, host, result_);
        return std::move(result_);
    }

  private:
    [[nodiscard]] std::string value(std::string_view name) const {
        const auto found = environment_.find(name);
        return found == environment_.end() ? std::string() : found->second.value;
    }

    void ignore(const std::string& name, std::string_view reason) {
        if (environment_.erase(name) > 0)
            result_.notes.push_back(fmt::format("{} is ignored: {}.", name, reason));
    }

    void read_environment_file() {
        const std::string file = value(file_variable);
        const std::string middleware = value("RMW_IMPLEMENTATION");
        if (file.empty() || !(middleware.empty() || middleware.starts_with("rmw_fast"))) return;
        if (const auto applied = apply_fastdds_environment(file, environment_); !applied)
            return result_.skipped.push_back(unreadable_file(file_variable, applied.error()));
        result_.notes.push_back(
            fmt::format("The daemon does not follow later changes of {}.", printable(file, 4'096)));
    }

    // The variables that this distribution or this middleware does not read.
    void ignore_unknown_variables() {
        const std::string distribution = value("ROS_DISTRO");
        const std::string unread = fmt::format("ROS 2 {} does not read it", distribution);
        const RosRelease release = ros_release(distribution);
        if (release == RosRelease::until_humble) {
            ignore(range_variable, unread);
            ignore(peers_variable, unread);
        }
        // An unknown name may be a private build of an older release, whose nodes stay confined.
        if (release == RosRelease::kilted_or_lyrical || distribution == "rolling")
            ignore(localhost_variable, unread);

        const std::string middleware = value("RMW_IMPLEMENTATION");
        if (middleware.empty() || middleware.starts_with("rmw_fast")) return;
        ignore(servers_variable, "only Fast DDS reads it");
        ignore(easy_mode_variable, "only Fast DDS reads it");
        if (middleware.starts_with("rmw_zenoh"))
            result_.notes.emplace_back(
                "rmw_zenoh does not use DDS, so the daemon cannot serve these nodes.");
    }

    Status read_domain() {
        const std::string text = value(domain_variable);
        if (text.empty()) return {};
        // As rcl does: "010" is octal, and text after a number other than 0 is ignored.
        char* end = nullptr;
        const unsigned long number = std::strtoul(text.c_str(), &end, 0);
        if ((number == 0 && *end != '\0') || number > highest_ros_domain)
            return unusable(domain_variable, text, "is not a number from 0 to 232");
        if (text != std::to_string(number)) {
            result_.notes.push_back(fmt::format(
                "ROS 2 reads {} '{}' as {}.", domain_variable, printable(text, 80), number));
        }
        result_.domain = static_cast<std::uint32_t>(number);
        return {};
    }

    void read_range() {
        if (value(localhost_variable) == "1") {
            result_.localhost_only = true;
            ignore(range_variable, "ROS_LOCALHOST_ONLY takes precedence");
            ignore(peers_variable, "ROS_LOCALHOST_ONLY takes precedence");
            return;
        }
        if (value(localhost_variable) != "0")
            ignore(localhost_variable, "only the value 1 enables it");

        const std::string range = value(range_variable);
        if (range.empty() || range == "SUBNET") return;
        if (range == "OFF" || range == "SYSTEM_DEFAULT") {
            const std::string reason = "the discovery range is " + range;
            ignore(peers_variable, reason);
            if (range == "OFF")
                result_.notes.emplace_back(
                    "With the discovery range OFF the nodes do not discover the daemon.");
            return;
        }
        result_.localhost_only = true;
        if (range != "LOCALHOST") {
            result_.notes.push_back(
                fmt::format("ROS 2 reads the invalid discovery range '{}' as LOCALHOST.",
                            printable(range, 80)));
        }
    }

    Status read_keystore() {
        if (value(security_variable) != "true") {
            ignore(keystore_variable, "ROS_SECURITY_ENABLE is not 'true'");
            return {};
        }
        std::string folder = value(keystore_variable);
        if (folder.empty()) {
            result_.notes.emplace_back(
                "ROS_SECURITY_ENABLE is set without ROS_SECURITY_KEYSTORE. Set that too, and run "
                "this command again.");
            return {};
        }
        if (!folder.starts_with('/'))
            return unusable(keystore_variable, folder, "is not an absolute path");
        while (folder.size() > 1 && folder.ends_with('/'))
            folder.pop_back();
        result_.keystore = std::move(folder);
        return {};
    }

    Status read_servers() {
        if (!parse_ipv4(value(easy_mode_variable)))
            ignore(easy_mode_variable, "Fast DDS takes only an IPv4 address there");
        if (!value(easy_mode_variable).empty()) {
            // The address is that of another server. The nodes are clients of the one on this host.
            result_.servers = {easy_mode_server(result_.domain.value_or(0))};
            ignore(servers_variable, "ROS2_EASY_MODE takes precedence");
            return {};
        }
        if (auto read = read_hosts(servers_variable, server_in, result_.servers); !read)
            return read;
        const std::string list = value(servers_variable);
        if (list.empty() || !result_.servers.empty()) return {};
        const auto entries = split_list(list, ";");
        return unusable(servers_variable,
                        list,
                        entries.empty() ? "names no server"
                                        : fmt::format("cannot be used: {}",
                                                      unsupported_transport(entries.front())));
    }

    Status read_hosts(const char* variable,
                      decltype(peer_in)& parse,
                      std::vector<std::string>& hosts) {
        for (const std::string& entry : split_list(value(variable), ";")) {
            if (const std::string_view reason = unsupported_transport(entry); !reason.empty()) {
                result_.notes.push_back(fmt::format(
                    "'{}' in {} is left out: {}.", printable(entry, 80), variable, reason));
                continue;
            }
            const auto host = parse(entry);
            if (!host) return tl::unexpected(host.error());
            if (entry.starts_with("UDPv6:") || is_ipv6_address(*host)) result_.ipv6 = true;
            if (std::ranges::count(hosts, *host) == 0) hosts.push_back(*host);
        }
        return {};
    }

    RosEnvironment environment_;
    RosDiscovery result_;
};

}  // namespace

RosRelease ros_release(std::string_view distribution) {
    constexpr std::array before_iron{"dashing", "eloquent", "foxy", "galactic", "humble"};
    if (distribution.empty()) return RosRelease::unknown;
    if (std::ranges::count(before_iron, distribution) > 0) return RosRelease::until_humble;
    if (distribution == "iron" || distribution == "jazzy") return RosRelease::iron_or_jazzy;
    return distribution == "kilted" || distribution == "lyrical" ? RosRelease::kilted_or_lyrical
                                                                 : RosRelease::after_lyrical;
}

std::string easy_mode_server(std::uint32_t domain) {
    return fmt::format("127.0.0.1:{}", server_port_of_domain(domain));
}

Result<RosDiscovery> discovery_of(const RosEnvironment& environment, const NodeHost& host) {
    return DiscoveryReader(environment).read(host);
}

Result<RosDiscovery> discovery_of(const RosEnvironment& environment) {
    return discovery_of(environment, own_node_host());
}

}  // namespace durability::config
