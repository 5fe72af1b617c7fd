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

// With the next format in its header.
[[nodiscard]] inline Buffer as_newer(Buffer file) {
    store::FileHeader header;
    if (store::decode_file_header(file, header) != store::HeaderVerdict::good) return file;
    header.version = store_format_version + 1;
    Buffer bytes;
    store::encode_file_header(header, bytes);
    std::ranges::copy(bytes, file.begin());
    return file;
}

}  // namespace durability::test
