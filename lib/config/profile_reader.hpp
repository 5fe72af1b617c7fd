// What the readers of both vendors' profiles share: their input, their result, the values of
// elements, and the wording of remarks.
#pragma once

#include "config/node_host.hpp"
#include "config/profile_xml.hpp"
#include "config/ros_discovery.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

// What the ROS 2 middleware adds to a profile.
enum class RosRange : std::uint8_t {
    unmanaged,  // nothing
    subnet,     // Cyclone DDS: a participant index. Fast DDS: the discovery group as a peer
    localhost,  // no multicast, and a participant index. Fast DDS: UDP on all interfaces
    loopback    // the loopback interface, for ROS_LOCALHOST_ONLY until Humble
};

struct ProfileContext {
    const NodeHost& host;
    RosRelease release{RosRelease::unknown};
    RosRange range{RosRange::unmanaged};
    std::optional<std::uint32_t> domain{};  // ROS_DOMAIN_ID
    std::vector<std::string> servers{};     // from ROS_DISCOVERY_SERVER or ROS2_EASY_MODE
    bool is_easy_mode{false};
    std::string builtin_transports{};  // FASTDDS_BUILTIN_TRANSPORTS
};

// How the nodes that use one profile discover each other.
struct VendorProfile {
    ProfileSettings settings;
    bool uses_ipv6{false};
    std::optional<std::uint32_t> domain;  // on the wire, if the profile overrides the node's
    std::vector<std::string> peers;       // HOST[:PORT]
    std::vector<std::string> servers;     // HOST:PORT
    std::vector<std::string> notes;       // as in RosDiscovery
    std::vector<std::string> skipped;
};

// Appends `entry` unless the list has it.
void add_once(std::vector<std::string>& list, const std::string& entry);
class ProfileReader {
  public:
    explicit ProfileReader(const ProfileContext& given) : context(given) {}

    const ProfileContext& context;
    VendorProfile profile;

    // The text with its variables expanded. Empty for null, and if the setting is skipped because a
    // variable is not set.
    std::string value(const ProfileElement* element);
    // The same in lower case.
    std::string word(const ProfileElement* element);
    // Empty if the value is, and if the setting is skipped because it is not a number.
    std::optional<std::uint32_t> number(const ProfileElement* element);

    // The daemon cannot follow the setting. `advice` says why, and what the user can do.
    void skip(const ProfileElement& element, std::string_view advice);
    // The daemon serves the nodes in spite of the setting. `remark` continues a sentence about it.
    void note(const ProfileElement& element, std::string_view remark);
    // Remarks on an element whose name is not among the `known` ones.
    void report_unknown(const ProfileElement& element, std::span<const std::string_view> known);
    // Remarks on a setting for another domain than that of the ROS 2 environment.
    void report_other_domain(const ProfileElement& element, std::uint32_t domain);

    // The setting keeps the nodes within `reach`. The narrowest one counts.
    void limit_reach(Reach reach) {
        profile.settings.reach = std::max(profile.settings.reach, reach);
    }
    // `host` is HOST[:PORT]. The address family must be known by now.
    void add_peer(const ProfileElement& element, const std::string& host);
};

}  // namespace durability::config
