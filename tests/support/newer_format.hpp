// Makes a store file look like that of another release.
#pragma once

#include "store/log/log_format.hpp"

#include <algorithm>

namespace durability::test {

// The format in the file's header; 0 if it is no store file.
[[nodiscard]] inline std::uint32_t format_of(ByteView file) {
    store::FileHeader header;
    const auto verdict = store::decode_file_header(file, header);
    const bool is_ours =
        verdict == store::HeaderVerdict::good || verdict == store::HeaderVerdict::newer;
    return is_ours ? header.version : 0;
}

// With a newer format in the header, or else with an unknown frame behind the header.
[[nodiscard]] inline Buffer as_newer(Buffer file, bool by_header) {
    store::FileHeader header;
    if (store::decode_file_header(file, header) != store::HeaderVerdict::good) return file;
    Buffer bytes;
    if (by_header) {
        header.version = store_format_version + 1;
        store::encode_file_header(header, bytes);
        std::ranges::copy(bytes, file.begin());
    } else {
        store::encode_frame(static_cast<store::FrameKind>(99), 0, Buffer(8, 1), bytes);
        store::salt_frames(bytes, header.salt);
        file.insert(file.begin() + store::file_header_size, bytes.begin(), bytes.end());
    }
    return file;
}

}  // namespace durability::test
