#include "base/large_buffer.hpp"

#include <memory>

#include <sys/mman.h>

namespace durability {

Buffer reserved_buffer(std::size_t size) {
    constexpr std::size_t huge_page = 2U << 20U;
    Buffer bytes;
    bytes.reserve(size);
    void* first = bytes.data();
    if (std::size_t left = size; std::align(huge_page, huge_page, first, left) != nullptr)
        ::madvise(first, left / huge_page * huge_page, MADV_HUGEPAGE);  // only a hint
    return bytes;
}

Buffer zeroed_buffer(std::size_t size) {
    Buffer bytes = reserved_buffer(size);
    bytes.resize(size);
    return bytes;
}

}  // namespace durability
