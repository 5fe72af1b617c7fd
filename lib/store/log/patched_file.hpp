// A segment as it would be with the bytes that only the write-ahead log has, for when the segment
// cannot be written.
#pragma once

#include "store/fs/file_system.hpp"

#include <memory>
#include <vector>

namespace durability::store {

struct PatchPiece {
    std::uint64_t offset{0};
    Buffer bytes;
};
// No piece begins behind the end of the file and of the pieces before it.
using Patch = std::vector<PatchPiece>;

// Reads see `patch` over the content of `file`. Writes fail.
[[nodiscard]] std::shared_ptr<File> with_patch(std::shared_ptr<File> file,
                                               std::shared_ptr<const Patch> patch);

}  // namespace durability::store
