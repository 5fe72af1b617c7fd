// The best schema that this machine can give for a group.
#pragma once

#include "exchange/mcap_records.hpp"
#include "model/group.hpp"

#include <map>
#include <string>

namespace durability::ctl {

// For a ROS 2 type: the installed .msg files, else the stored description. For other types: the
// stored description as IDL. Without these the schema is empty, and `missing` gets the type's name
// with the reason.
[[nodiscard]] exchange::Schema find_schema(const GroupMeta& group,
                                           std::map<std::string, std::string>& missing);

}  // namespace durability::ctl
