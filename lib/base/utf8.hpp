// Single characters of UTF-8 text (RFC 3629).
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace durability {

struct CodePoint {
    char32_t value{0};
    std::size_t length{0};  // 0: not UTF-8
};

// The character at the front of a text that is not empty; overlong forms, surrogates and values
// above U+10FFFF are not UTF-8.
[[nodiscard]] CodePoint decode_utf8(std::string_view text);

// U+FFFD stands for a surrogate or a value above U+10FFFF.
void append_utf8(std::string& text, char32_t character);

// The text itself, with U+FFFD for every octet that is not UTF-8.
[[nodiscard]] std::string valid_utf8(std::string_view text);

// False for characters that move the cursor, end the line, or change the direction in which others
// are shown: with them a foreign text could make a terminal say something else than what happened.
[[nodiscard]] bool is_harmless(char32_t character);

}  // namespace durability
