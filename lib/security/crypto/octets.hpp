// Small helpers for the byte strings that keys are made from, and for the key records.
#pragma once

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "base/bytes.hpp"

#include <initializer_list>
#include <string_view>

namespace durability::security {

[[nodiscard]] inline ByteView octets_of(std::string_view text) {
    return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

[[nodiscard]] inline Buffer joined(std::initializer_list<ByteView> parts) {
    Buffer all;
    for (const ByteView part : parts)
        all.insert(all.end(), part.begin(), part.end());
    return all;
}

// A 32-bit length and so many octets, without padding.
inline void write_sized(ByteWriter& out, ByteView octets) {
    out.u32(static_cast<std::uint32_t>(octets.size()));
    out.bytes(octets);
}
[[nodiscard]] inline Buffer read_sized(ByteReader& in) {
    return joined({in.take(in.u32())});
}

}  // namespace durability::security
