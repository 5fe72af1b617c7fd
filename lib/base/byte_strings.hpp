// Text as bytes, and byte strings behind a 32-bit length, without padding.
#pragma once

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/bytes.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace durability {

[[nodiscard]] inline ByteView bytes_of(std::string_view text) {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

inline void write_sized(ByteWriter& out, ByteView bytes) {
    out.u32(static_cast<std::uint32_t>(bytes.size()));
    out.bytes(bytes);
}

inline void write_sized_text(ByteWriter& out, std::string_view text) {
    write_sized(out, bytes_of(text));
}

[[nodiscard]] inline Buffer read_sized(ByteReader& in) {
    const ByteView bytes = in.take(in.u32());
    return {bytes.begin(), bytes.end()};
}

[[nodiscard]] inline std::string read_sized_text(ByteReader& in) {
    const ByteView bytes = in.take(in.u32());
    return {bytes.begin(), bytes.end()};
}

}  // namespace durability
