// A group's metadata as bytes: its key, mirrored QoS and contract. The store, the control socket
// and exported files all use this encoding (store/LOG-FORMAT.md, section 8). Fields are never
// reordered, and new ones go to the end.
#pragma once

#include "base/bytes.hpp"
#include "model/group.hpp"

#include <optional>

namespace durability {

// Both append to `out`.
void encode_group_key(const GroupKey& key, Buffer& out);
void encode_group_meta(const GroupMeta& meta, Buffer& out);
// Nothing when the bytes are not such an encoding; bytes beyond the known fields are ignored.
[[nodiscard]] std::optional<GroupMeta> decode_group_meta(ByteView bytes);

}  // namespace durability
