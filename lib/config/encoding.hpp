// Text files as editors save them.
#pragma once

#include <string>

namespace durability::config {

// UTF-8 without a byte order mark, each line ended by LF or CR LF. Also reads CR line ends, and
// UTF-16 that has a byte order mark.
[[nodiscard]] std::string normalize_encoding(std::string text);

// The text of a file, and how to save it in the same encoding again.
struct DecodedText {
    std::string utf8;             // line ends as in the file: the offsets of normalize_encoding()
    std::string byte_order_mark;  // may be empty
};
[[nodiscard]] DecodedText decode_text(std::string bytes);
[[nodiscard]] std::string encode_text(const DecodedText& text);

}  // namespace durability::config
