// How the nodes that run with a ROS 2 environment discover each other, by the rules of rcl,
// rmw_fastrtps and Fast DDS. Reads the profile files that the environment names, and prints
// nothing.
#pragma once

#include "config/ros_variables.hpp"
#include "durability/config.hpp"
#include "durability/error.hpp"
#include "wire/locator.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

struct NodeHost;

inline constexpr std::uint32_t highest_ros_domain = 232;
inline constexpr std::uint16_t default_port_base = wire::PortMapping{}.port_base;

// The releases of ROS 2 that differ in what they read. Iron added the discovery range and static
// peers, and Kilted removed ROS_LOCALHOST_ONLY.
enum class RosRelease : std::uint8_t {
    unknown,  // no ROS_DISTRO: the nodes may be plain DDS programs
    until_humble,
    iron_or_jazzy,
    kilted_or_lyrical,
    after_lyrical  // also Rolling, and any name that is not known
};
[[nodiscard]] RosRelease ros_release(std::string_view distribution);

// What only a vendor's profile can say.
struct ProfileSettings {
    bool multicast{true};                    // false: the nodes discover by unicast alone
    std::vector<std::string> interfaces;     // names and addresses; empty: all
    std::optional<std::uint16_t> port_base;  // empty: no port parameter is set
    std::string tag;                         // the domain tag of Cyclone DDS
    std::string security_place;              // where it enables DDS Security; empty: nowhere
    Reach reach{Reach::all};
};

struct RosDiscovery {
    std::optional<std::uint32_t> domain;     // empty: not set, so the nodes use domain 0
    bool localhost_only{false};              // no automatic discovery beyond this host
    bool ipv6{false};                        // the nodes use UDP over IPv6
    std::vector<std::string> peers;          // HOST[:PORT]
    std::vector<std::string> servers;        // HOST:PORT
    std::string keystore;                    // of SROS 2; empty: the nodes use no DDS Security
    std::vector<std::string> notes;          // sentences on values that are ignored or surprising
    std::optional<ProfileSettings> profile;  // empty: the nodes have none
    // Sentences on settings that the daemon cannot follow, each with what to do about it.
    std::vector<std::string> skipped;
};

// HOST:PORT of the discovery server that Easy Mode starts on this host.
[[nodiscard]] std::string easy_mode_server(std::uint32_t domain);

// Errors: configuration, for a value that the nodes or the daemon cannot use.
[[nodiscard]] Result<RosDiscovery> discovery_of(const RosEnvironment& environment,
                                                const NodeHost& host);
// The same for nodes that start where this process runs.
[[nodiscard]] Result<RosDiscovery> discovery_of(const RosEnvironment& environment);

}  // namespace durability::config
