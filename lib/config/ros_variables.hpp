// The environment variables that decide how ROS 2 nodes discover each other.
#pragma once

#include <array>
#include <cstdlib>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace durability::config {

struct RosVariable {
    std::string value;   // ROS 2 treats an empty variable as unset
    std::string origin;  // "sudo, process 812"; empty: this program's own environment
};
using RosEnvironment = std::map<std::string, RosVariable, std::less<>>;

inline constexpr std::string_view workspace_variable = "AMENT_PREFIX_PATH";
inline constexpr std::array<std::string_view, 17> ros_variable_names{
    workspace_variable,
    "ROS_DISTRO",
    "RMW_IMPLEMENTATION",
    "ROS_DOMAIN_ID",
    "ROS_LOCALHOST_ONLY",
    "ROS_AUTOMATIC_DISCOVERY_RANGE",
    "ROS_STATIC_PEERS",
    "ROS_DISCOVERY_SERVER",
    "ROS2_EASY_MODE",
    "CYCLONEDDS_URI",
    "FASTDDS_DEFAULT_PROFILES_FILE",
    "FASTRTPS_DEFAULT_PROFILES_FILE",
    "SKIP_DEFAULT_XML_FILE",
    "FASTDDS_ENVIRONMENT_FILE",
    "FASTDDS_BUILTIN_TRANSPORTS",
    "ROS_SECURITY_ENABLE",
    "ROS_SECURITY_KEYSTORE"};

// Those of this process, empty ones included.
[[nodiscard]] inline RosEnvironment own_ros_variables() {
    RosEnvironment environment;
    for (const std::string_view name : ros_variable_names) {
        if (const char* const value = std::getenv(std::string(name).c_str()))
            environment.try_emplace(std::string(name), RosVariable{value, {}});
    }
    return environment;
}

}  // namespace durability::config
