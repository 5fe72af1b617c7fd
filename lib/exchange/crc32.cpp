#include "exchange/crc32.hpp"

#include <libdeflate.h>

namespace durability::exchange {

std::uint32_t crc32(ByteView bytes, std::uint32_t before) {
    // libdeflate takes a null pointer as a request for the initial value.
    return bytes.empty() ? before : ::libdeflate_crc32(before, bytes.data(), bytes.size());
}

}  // namespace durability::exchange
