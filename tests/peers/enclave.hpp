// The settings that put a participant into an enclave of an SROS 2 keystore, as the ROS 2
// middleware layers make them. `folder` is KEYSTORE/enclaves/NAME.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace peer {

// The <Security> element of a Cyclone DDS domain.
[[nodiscard]] std::string cyclone_security(const std::string& folder);

[[nodiscard]] std::vector<std::pair<std::string, std::string>> fastdds_security(
    const std::string& folder);

}  // namespace peer
