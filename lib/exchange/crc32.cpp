#include "exchange/crc32.hpp"

#include <algorithm>
#include <array>

#include <libdeflate.h>

namespace durability::exchange {

std::uint32_t crc32(ByteView bytes, std::uint32_t before) {
    // libdeflate takes a null pointer as a request for the initial value.
    return bytes.empty() ? before : ::libdeflate_crc32(before, bytes.data(), bytes.size());
}

// The checksum is linear in its initial value, whose share does not depend on the bytes.
std::uint32_t crc32_combine(std::uint32_t first, std::uint32_t second, std::uint64_t second_size) {
    static constexpr std::array<std::uint8_t, 16U << 10U> zeros{};
    std::uint32_t share = ~first;
    while (second_size > 0) {
        const std::size_t count = std::min<std::uint64_t>(second_size, zeros.size());
        share = crc32(ByteView(zeros).first(count), share);
        second_size -= count;
    }
    return ~share ^ second;
}

}  // namespace durability::exchange
