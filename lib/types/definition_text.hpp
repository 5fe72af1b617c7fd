// The text of a .msg file, however an editor saved it.
#pragma once

#include <string>
#include <string_view>

namespace durability::types {

// UTF-8 with LF line ends and plain spaces, without byte order marks. Reads UTF-16 if `file` begins
// with its byte order mark. Line numbers do not change.
[[nodiscard]] std::string normalized_definition(std::string_view file);

}  // namespace durability::types
