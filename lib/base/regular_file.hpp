// Files that are opened by a name under which there may be something else: a pipe, a device, a
// folder. None of these is waited for.
#pragma once

#include "base/unique_fd.hpp"
#include "durability/error.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace durability {

// open(2) with these flags. Errors: not_found, permission, io; invalid_argument says what is there
// instead of a file.
[[nodiscard]] Result<UniqueFd> open_regular(const std::string& path, int flags, unsigned mode = 0);

// "a pipe", for the st_mode of one.
[[nodiscard]] std::string_view name_of_kind(unsigned mode);

// No more than the first `most` octets of the file.
[[nodiscard]] Result<std::string> read_regular(const std::string& path, std::size_t most);
// All of the file. Further error: resource_limit, if it has more than `most` octets.
[[nodiscard]] Result<std::string> read_whole_file(const std::string& path, std::size_t most);

}  // namespace durability
