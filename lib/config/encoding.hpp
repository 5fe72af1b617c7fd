// Text files as editors save them.
#pragma once

#include <string>

namespace durability::config {

// UTF-8 without a byte order mark, each line ended by LF or CR LF. Also reads CR line ends, and
// UTF-16 that has a byte order mark.
[[nodiscard]] std::string normalize_encoding(std::string text);

}  // namespace durability::config
