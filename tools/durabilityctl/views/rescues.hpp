// Which nodes have crashed or have left a map behind, what the daemon has of them, and how to save
// or drop that. Pure.
#pragma once

#include "model/status.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace durability::ctl {

struct RescuedTopic {
    struct Step {
        std::string purpose;  // "To save it"
        std::string command;  // quoted for a shell
    };
    std::string topic;  // the DDS name
    std::string text;   // continues a sentence that begins with the topic's name
    std::vector<Step> steps{};
    bool is_map{false};
};

// The end of one node.
struct Rescue {
    std::uint32_t domain{0};
    std::string node;
    std::string headline;                // "/slam crashed 4 s ago."
    std::vector<RescuedTopic> topics{};  // maps first
};

// Nodes with a map come first, and then the latest crash of a domain. `names_domain`: the commands
// get --domain even if `status` has only one.
[[nodiscard]] std::vector<Rescue> rescues_of(const ServiceStatus& status,
                                             bool names_domain = false);
// For a terminal. Ends with an empty line, unless there is no rescue.
[[nodiscard]] std::string rescues_text(const std::vector<Rescue>& rescues);

}  // namespace durability::ctl
