// The settings that decide on which ports and in which multicast group the nodes discover each
// other (RTPS 2.5, 9.6.2). Of those, the daemon can change only the port base.
#pragma once

#include "config/profile_reader.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace durability::config {

// Null for a parameter that has its default. The ports for user data are announced, so their
// offsets do not matter.
struct PortElements {
    const ProfileElement* base{nullptr};
    const ProfileElement* domain_gain{nullptr};
    const ProfileElement* participant_gain{nullptr};
    const ProfileElement* multicast_offset{nullptr};
    const ProfileElement* unicast_offset{nullptr};
    const ProfileElement* multicast_port{nullptr};  // in place of the computed one
};

// Finds the port base that gives the daemon the nodes' discovery ports. The profile's domain, peers
// and use of multicast must be known by now.
void read_ports(ProfileReader& reader, const PortElements& elements);

// Skips the setting unless `group` is one of the discovery groups that the daemon joins.
void check_group(ProfileReader& reader, const ProfileElement& element, const std::string& group);
void check_time_to_live(ProfileReader& reader, const ProfileElement* element);
// `element` holds a number.
void check_participant_index(ProfileReader& reader, const ProfileElement& element);

}  // namespace durability::config
