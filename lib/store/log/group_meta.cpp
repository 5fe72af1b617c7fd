#include "store/log/group_meta.hpp"

namespace durability::store {

void encode_group_frame(const GroupMeta& meta, Buffer& out) {
    Buffer body;
    encode_group_meta(meta, body);
    encode_frame(FrameKind::group, 0, body, out);
}

Buffer encode_meta_file(const GroupMeta& meta, const GroupHash& hash) {
    Buffer content;
    encode_file_header({.type = FileType::meta,
                        .incompatible_flags = incompatible_flags_of(meta.key),
                        .group = hash},
                       content);
    encode_group_frame(meta, content);
    return content;
}

}  // namespace durability::store
