// The part of a setup plan that follows from the vendors' profiles alone.
#pragma once

#include "config/setup_plan.hpp"

namespace durability::config {

// Sets network.interfaces to those of the profile, which must name some.
void plan_profile_interfaces(const ProfileSettings& profile, const Config& config, SetupPlan& plan);

// Multicast, port base, domain tag and security. Does nothing for nodes without a profile.
void plan_profile_settings(const RosDiscovery& nodes, const Config& config, SetupPlan& plan);

}  // namespace durability::config
