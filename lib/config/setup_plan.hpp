// Which options make the daemon meet the nodes of a ROS 2 environment. A variable that is not set
// changes no option, because sudo or a different shell may have lost it. Changes nothing.
#pragma once

#include "config/list_edit.hpp"
#include "config/ros_discovery.hpp"
#include "durability/config.hpp"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace durability::config {

struct PlannedSetting {
    ListEdit wanted;
    std::vector<std::string> current;
    [[nodiscard]] bool is_change() const { return wanted.values != current; }
};

struct SetupPlan {
    std::vector<PlannedSetting> settings;  // also those that the configuration has already
    std::vector<std::string> notes;        // sentences on options that stay, but may not fit
    std::size_t skipped{0};  // how many of the notes name a setting that the daemon does not follow

    void skip(std::string note) {
        notes.push_back(std::move(note));
        ++skipped;
    }
};

// `keystore`: where the daemon finds its enclave; empty if the nodes use no DDS Security.
[[nodiscard]] SetupPlan plan_setup(const RosDiscovery& nodes,
                                   const std::string& keystore,
                                   const Config& config);

}  // namespace durability::config
