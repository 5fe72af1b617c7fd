// CRC-32 with the polynomial of zlib, which MCAP uses. The store's checksum is CRC-32C.
#pragma once

#include "base/bytes.hpp"

#include <cstdint>

namespace durability::exchange {

// `before` is the checksum of the bytes that precede these.
[[nodiscard]] std::uint32_t crc32(ByteView bytes, std::uint32_t before = 0);

}  // namespace durability::exchange
