// CRC-32 with the polynomial of zlib, which MCAP uses. The store's checksum is CRC-32C.
#pragma once

#include "base/bytes.hpp"

#include <cstdint>

namespace durability::exchange {

// `before` is the checksum of the bytes that precede these.
[[nodiscard]] std::uint32_t crc32(ByteView bytes, std::uint32_t before = 0);
// The checksum of two byte strings in a row, from that of each.
[[nodiscard]] std::uint32_t crc32_combine(std::uint32_t first,
                                          std::uint32_t second,
                                          std::uint64_t second_size);

}  // namespace durability::exchange
