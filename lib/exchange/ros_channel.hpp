// How a group appears as an MCAP channel, in the conventions of rosbag2. Pure.
#pragma once

#include "base/bytes.hpp"
#include "exchange/mcap_records.hpp"
#include "model/group.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace durability::exchange {

// Whether both names are those of ROS 2; only such topics may be in a file of profile "ros2".
[[nodiscard]] bool is_ros_topic(std::string_view topic, std::string_view type);

// The type's name without a definition. `ros2 bag` needs a schema for every channel.
[[nodiscard]] Schema empty_schema(const GroupKey& key);

// Without schema id. The channel is latched with a history of `depth`.
[[nodiscard]] Channel channel_of(const GroupMeta& group, std::uint64_t depth);

// The USER_DATA in which ROS 2 announces a type hash; empty unless `hash` is one ("RIHS01_...").
[[nodiscard]] Buffer user_data_with_type_hash(std::string_view hash);

}  // namespace durability::exchange
