// The transports of a Fast DDS participant: their address families, and their interfaces.
#pragma once

#include "config/profile_reader.hpp"

namespace durability::config {

struct FastddsTransports {
    bool joins_group{false};  // LARGE_DATA adds the discovery group to the participant's locators
    ProfileElements udp;      // the descriptors in use
};

// `profiles` has the transport descriptors at any depth, and `rtps` is the participant's section.
[[nodiscard]] FastddsTransports read_fastdds_transports(ProfileReader& reader,
                                                        const ProfileElement& profiles,
                                                        const ProfileElement& rtps,
                                                        bool is_easy_mode);

// False for "false" and "0" in any letter case; `otherwise` for null.
[[nodiscard]] bool fastdds_flag(ProfileReader& reader,
                                const ProfileElement* element,
                                bool otherwise);

}  // namespace durability::config
