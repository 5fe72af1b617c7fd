// What the default participant profile of Fast DDS 2.6 to 3.6 says about discovery.
#pragma once

#include "config/profile_reader.hpp"

#include <string>
#include <vector>

namespace durability::config {

// `files` are in the order in which Fast DDS loads them; without any, only the variables count.
// Errors: a file cannot be read, or the XML is malformed.
[[nodiscard]] Result<VendorProfile> read_fastdds_profile(const std::vector<std::string>& files,
                                                         const ProfileContext& context);

}  // namespace durability::config
