// Which files belong to the bag that a path names.
#pragma once

#include "state/file/bag_metadata.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::state {

struct BagLayout {
    std::vector<std::string> files;                 // in the order of recording; at least one
    BagMetadata metadata;                           // empty if there is none
    std::map<std::string, std::string> left_out{};  // other files of the bag or its folder, and why
};

// `path` is a bag's folder, its metadata.yaml, or any other file, which is then the only one.
// Errors: not_found, and those of reading the metadata.
[[nodiscard]] Result<BagLayout> layout_of(const std::string& path);

}  // namespace durability::state
