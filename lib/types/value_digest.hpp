// Tells whether two payloads hold the same value. A restarted ROS 2 node gives an unchanged map or
// transform a new time, so the time in a message's header does not count. Pure.
#pragma once

#include "base/bytes.hpp"
#include "model/group.hpp"
#include "model/rtps_time.hpp"

#include <array>
#include <cstdint>

namespace durability::types {

// `written` is the sample's source timestamp. Equal values in different encodings may differ.
[[nodiscard]] std::array<std::uint8_t, 16> value_digest(const GroupKey& key,
                                                        Timestamp written,
                                                        ByteView payload);

}  // namespace durability::types
