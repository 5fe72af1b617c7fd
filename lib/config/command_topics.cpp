#include "config/command_topics.hpp"

#include "base/strings.hpp"
#include "model/ros_names.hpp"
#include "wire/occupancy_grid.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::config {
namespace {

// clang-format off
constexpr auto command_packages = std::to_array<std::string_view>({
    "ackermann_msgs/", "actuator_msgs/", "trajectory_msgs/"});
constexpr auto command_type_endings = std::to_array<std::string_view>({
    "Accel", "Cmd", "Command", "Control", "Goal", "Jog", "Joy", "Path", "Route", "Setpoint",
    "Thrust", "Trajectory", "Twist", "Wrench",
    // MAVROS and PX4
    "ActuatorMotor", "ActuatorServo", "AttitudeTarget", "OverrideRCIn", "PositionTarget"});
// For commands of a general type, such as Float64MultiArray or PoseStamped.
constexpr auto command_name_words = std::to_array<std::string_view>({
    "cmd", "cmds", "command", "commands", "goal", "goals", "setpoint", "setpoints", "trajectory"});
constexpr auto command_namespaces = std::to_array<std::string_view>({
    "/cmd/", "/command/", "/commands/", "/setpoint_"});
// clang-format on

bool is_map_or_drawing(const std::string& type) {
    return type == wire::occupancy_grid_type || type.starts_with("visualization_msgs::") ||
           type.starts_with("moveit_msgs::msg::dds_::Display");
}

// "geometry_msgs/msg/Twist" for a TwistStamped. Empty for a type that is none of ROS 2.
std::string type_stem(std::string_view dds_type) {
    std::string type = ros_type_of_dds(dds_type).value_or("");
    for (const std::string_view suffix : {"Array", "Stamped", "Array", "2D", "s"}) {
        if (type.ends_with(suffix)) type.erase(type.size() - suffix.size());
    }
    return type;
}

bool is_command_type(const std::string& dds_type) {
    const std::string type = type_stem(dds_type);
    return std::ranges::any_of(command_packages, [&](auto one) { return type.starts_with(one); }) ||
           std::ranges::any_of(command_type_endings, [&](auto one) { return type.ends_with(one); });
}

bool is_command_name(std::string_view dds_topic) {
    const std::string topic = lower_case(ros_topic_of_dds(dds_topic).value_or(""));
    const std::string words = fmt::format("_{}_", topic.substr(topic.rfind('/') + 1));
    const auto has_word = [&](std::string_view word) {
        return words.find(fmt::format("_{}_", word)) != std::string::npos;
    };
    const auto is_in = [&](std::string_view space) {
        return topic.find(space) != std::string::npos;
    };
    return std::ranges::any_of(command_name_words, has_word) ||
           std::ranges::any_of(command_namespaces, is_in);
}

}  // namespace

bool is_command_topic(std::string_view topic, std::span<const std::string> types) {
    return topic.find("cmd_vel") != std::string_view::npos ||
           std::ranges::any_of(types, [topic](const std::string& type) {
               return !is_map_or_drawing(type) && (is_command_type(type) || is_command_name(topic));
           });
}

bool is_command_or_flag(std::string_view topic, std::string_view type) {
    const std::string stem = type_stem(type);
    return stem.ends_with("/Bool") || stem.ends_with("/Empty") ||
           is_command_topic(topic, std::array{std::string(type)});
}

}  // namespace durability::config
