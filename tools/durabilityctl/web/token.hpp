// The secret in the address of `durabilityctl web`. Every local user can connect to its port, but
// only the one who has started it sees the address.
#pragma once

#include "durability/error.hpp"

#include <string>
#include <string_view>

namespace durability::ctl {

// "/" and 32 random hexadecimal digits. Error: io.
[[nodiscard]] Result<std::string> new_secret_path();
// Whether `target` begins with the path. The time that this takes does not tell how much matches.
[[nodiscard]] bool has_secret_path(std::string_view target, std::string_view path);

}  // namespace durability::ctl
