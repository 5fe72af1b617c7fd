#include "fleet/protocol/policy.hpp"

#include "fleet/protocol/head.hpp"

#include "base/exact_pattern.hpp"
#include "model/fleet_names.hpp"
#include "model/ros_names.hpp"

#include <algorithm>

namespace durability::fleet {

bool Selection::matches(const std::string& topic) const {
    return matches_any_pattern(patterns, topic);
}

bool Selection::names(const std::string& topic) const {
    return std::ranges::any_of(
        patterns, [&](const std::string& pattern) { return exact_name(pattern) == topic; });
}

std::string Policy::objection(const std::string& topic, bool is_protected, bool is_confined) const {
    if (is_protected && !secured.names(topic))
        return "it was recorded under DDS Security, and the server would store it in clear text; "
               "to send it, list its exact name in 'send_secured'";
    if (is_protected && !is_encrypted)
        return "it was recorded under DDS Security and would travel in clear text; set up 'tls'";
    // A robot's topics return only to that robot, but those of the site reach other hosts.
    if (is_confined && name == site_name && !send.names(topic))
        return "its publisher is confined to this host; to send it, list its exact name in 'send'";
    return {};
}

std::string shown_name(const std::string& topic) {
    return ros_topic_of_dds(topic).value_or(topic);
}

}  // namespace durability::fleet
