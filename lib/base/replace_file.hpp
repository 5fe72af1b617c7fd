// Files that others read while they are written.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <string_view>

namespace durability {

// Writes the file beside and renames it; it gets `mode`, whatever the process's mask.
// Errors: permission, io.
[[nodiscard]] Status replace_file(const std::string& path,
                                  std::string_view text,
                                  unsigned mode = 0644);

}  // namespace durability
