// What the configuration of Cyclone DDS or Fast DDS says about IPv6. Reads the files that it names.
#pragma once

#include "durability/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace durability::config {

struct VendorProfile {
    bool uses_ipv6{false};
    // HOST[:PORT], not checked. Both are empty unless the profile uses IPv6.
    std::vector<std::string> peers;
    std::vector<std::string> servers;
};

// `uri` is the value of CYCLONEDDS_URI: files and pieces of XML, separated by commas. Errors: a
// file cannot be read, or the XML is malformed.
[[nodiscard]] Result<VendorProfile> read_cyclone_profile(std::string_view uri,
                                                         std::uint32_t domain);
// The default participant profile of the file. Errors: as above.
[[nodiscard]] Result<VendorProfile> read_fastdds_profile(const std::string& path);

}  // namespace durability::config
