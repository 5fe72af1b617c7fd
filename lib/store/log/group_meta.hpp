// A group's metadata in the store's files: the meta file, and the group frame at the start of each
// log. Layout: LOG-FORMAT.md, section 8.
#pragma once

#include "base/bytes.hpp"
#include "model/group_codec.hpp"
#include "store/log/log_format.hpp"

namespace durability::store {

// A frame of kind group.
void encode_group_frame(const GroupMeta& meta, Buffer& out);
// The whole meta file of the group whose key has that hash.
[[nodiscard]] Buffer encode_meta_file(const GroupMeta& meta, const GroupHash& hash);

}  // namespace durability::store
