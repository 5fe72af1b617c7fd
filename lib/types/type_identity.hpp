// What an endpoint's announcement says about which type it has, beside the type's name. Pure.
#pragma once

#include "model/group.hpp"

namespace durability::types {

// The minimal type id; see GroupKey::type_hash. Empty: the endpoint does not describe its type.
[[nodiscard]] Buffer type_hash_of(const EndpointQos& qos);
// Whether both endpoints announce a type id, and the two differ.
[[nodiscard]] bool have_other_type_id(const EndpointQos& one, const EndpointQos& other);

// ROS 2 looks for the hash of the type in USER_DATA. The other entries that its writers have there
// promise what we do not do. Empty when there is none.
[[nodiscard]] Buffer type_hash_in(const Buffer& user_data);
// Whether both endpoints announce a ROS 2 type hash, and the two differ.
[[nodiscard]] bool have_other_type_hash(const EndpointQos& one, const EndpointQos& other);

// By any of the above, by name, or in having a key.
[[nodiscard]] bool have_other_type(const GroupMeta& one, const GroupMeta& other);

}  // namespace durability::types
