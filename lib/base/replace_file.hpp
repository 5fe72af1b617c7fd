// Files that others read while they are written.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <string_view>

#include <sys/types.h>

namespace durability {

struct FileAccess {
    unsigned mode{0644};  // whatever the process's mask
    // The largest value leaves the owner or the group as it is made.
    uid_t user{static_cast<uid_t>(-1)};
    gid_t group{static_cast<gid_t>(-1)};
    std::string acl{};  // as the attribute acl_attribute has it; empty: none is set
};
inline constexpr const char* acl_attribute = "system.posix_acl_access";

// Writes a hidden file beside `path`, and renames it. The file never has wider access than it is
// given. Errors: permission, io.
[[nodiscard]] Status replace_file(const std::string& path,
                                  std::string_view text,
                                  const FileAccess& access = {});

// The same, and a power cut leaves the old file or, after success, the new one.
[[nodiscard]] Status replace_file_durably(const std::string& path,
                                          std::string_view text,
                                          const FileAccess& access = {});
// Makes the creation, renaming or removal of `path` durable.
[[nodiscard]] Status sync_parent(const std::string& path);

}  // namespace durability
