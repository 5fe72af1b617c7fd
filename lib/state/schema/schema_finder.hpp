// The best schema that this machine can give for a group.
#pragma once

#include "exchange/mcap_records.hpp"
#include "model/group.hpp"

#include <map>
#include <string>
#include <vector>

namespace durability::state {

// An imported definition comes first. Else, for a ROS 2 type: the .msg files in `packages`, or the
// stored description. For other types: the stored description as IDL. Without these the schema is
// empty, and `missing` gets the type's name with the reason.
[[nodiscard]] exchange::Schema find_schema(const GroupMeta& group,
                                           const std::vector<std::string>& packages,
                                           std::map<std::string, std::string>& missing);

}  // namespace durability::state
