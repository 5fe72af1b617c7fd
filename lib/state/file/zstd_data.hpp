// What rosbag2 compresses with zstd: whole files, or single messages.
#pragma once

#include "exchange/stream.hpp"

#include <memory>

namespace durability::state {

[[nodiscard]] bool is_zstd(ByteView front);

struct UnpackedFile {
    std::shared_ptr<exchange::Source> content;
    bool is_cut{false};  // the compressed data ends inside a frame
};
// Decompresses into a file without a name in TMPDIR, or else in /var/tmp, which goes with the
// source. Errors: corrupt, resource_limit (the disk would be nearly full), and those of files.
[[nodiscard]] Result<UnpackedFile> unpack_file(exchange::Source& compressed);

// The message itself, or else its decompressed bytes in `space`. A CDR header never looks like the
// magic of zstd, so no metadata is needed. Errors: corrupt, resource_limit (more than `largest`).
[[nodiscard]] Result<ByteView> unpack_message(ByteView stored,
                                              std::uint64_t largest,
                                              Buffer& space);

}  // namespace durability::state
