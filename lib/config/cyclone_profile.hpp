// What a configuration of Cyclone DDS 0.10 or 11 says about discovery.
#pragma once

#include "config/profile_reader.hpp"

#include <string_view>

namespace durability::config {

// `uri` is the value of CYCLONEDDS_URI: files and XML fragments, separated by commas. Errors: a
// file cannot be read, or the XML is malformed.
[[nodiscard]] Result<VendorProfile> read_cyclone_profile(std::string_view uri,
                                                         const ProfileContext& context);

}  // namespace durability::config
