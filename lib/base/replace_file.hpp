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

// The same, and a power cut leaves the old file or, after success, the new one.
[[nodiscard]] Status replace_file_durably(const std::string& path, std::string_view text);
// Makes the creation, renaming or removal of `path` durable.
[[nodiscard]] Status sync_parent(const std::string& path);

}  // namespace durability
