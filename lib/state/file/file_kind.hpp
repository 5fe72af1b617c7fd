// Tells what a file is by its bytes, whatever its name says.
#pragma once

#include "exchange/stream.hpp"

#include <cstdint>

namespace durability::state {

enum class FileKind : std::uint8_t {
    mcap,  // also one whose first bytes are missing or damaged
    sqlite,
    zstd,
    text,
};

// Errors: unsupported (another kind, which is named where it is known), and those of the source.
[[nodiscard]] Result<FileKind> kind_of_file(exchange::Source& source);
// The error for a file that is intact, but of no use. `what` may be empty.
[[nodiscard]] tl::unexpected<Error> foreign_file(std::string_view what);

}  // namespace durability::state
