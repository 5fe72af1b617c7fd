#include "config/encoding.hpp"

#include "base/utf8.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

namespace durability::config {
namespace {

std::string from_utf16(std::string_view bytes) {
    const std::size_t high = bytes.starts_with('\xfe') ? 0 : 1;
    const auto unit = [&](std::size_t at) {
        return static_cast<unsigned char>(bytes[at + high]) * 256U +
               static_cast<unsigned char>(bytes[at + 1 - high]);
    };
    std::string text;
    for (std::size_t at = 2; at + 1 < bytes.size(); at += 2) {
        std::uint32_t code = unit(at);
        if ((code & 0xfc00U) == 0xd800 && at + 3 < bytes.size() &&
            (unit(at + 2) & 0xfc00U) == 0xdc00) {
            at += 2;
            code = 0x10000 + ((code & 0x3ffU) << 10U) + (unit(at) & 0x3ffU);
        }
        append_utf8(text, static_cast<char32_t>(code));
    }
    return text;
}

std::string to_utf16(std::string_view text, std::string bytes) {
    const bool is_big_endian = bytes.starts_with('\xfe');
    const auto append = [&](std::uint32_t unit) {
        bytes.push_back(static_cast<char>(is_big_endian ? unit >> 8U : unit));
        bytes.push_back(static_cast<char>(is_big_endian ? unit : unit >> 8U));
    };
    while (!text.empty()) {
        const CodePoint character = decode_utf8(text);
        const std::uint32_t code = character.length == 0 ? U'\ufffd' : character.value;
        text.remove_prefix(std::max<std::size_t>(character.length, 1));
        if (code >= 0x10000) append(0xd800U + ((code - 0x10000) >> 10U));
        append(code >= 0x10000 ? 0xdc00U + (code & 0x3ffU) : code);
    }
    return bytes;
}

}  // namespace

DecodedText decode_text(std::string bytes) {
    constexpr std::string_view utf8_mark = "\xef\xbb\xbf";
    DecodedText text{std::move(bytes), {}};
    const bool is_utf16 = text.utf8.starts_with("\xff\xfe") || text.utf8.starts_with("\xfe\xff");
    if (is_utf16 && text.utf8.size() % 2 == 0)
        text = {from_utf16(text.utf8), text.utf8.substr(0, 2)};
    if (text.utf8.starts_with(utf8_mark)) {
        text.utf8.erase(0, utf8_mark.size());
        if (text.byte_order_mark.empty()) text.byte_order_mark = utf8_mark;
    }
    return text;
}

std::string encode_text(const DecodedText& text) {
    if (text.byte_order_mark.size() == 2) return to_utf16(text.utf8, text.byte_order_mark);
    return text.byte_order_mark + text.utf8;
}

std::string normalize_encoding(std::string text) {
    text = decode_text(std::move(text)).utf8;
    // In a file whose first line ends with LF, a stray CR does not end a comment: earlier releases
    // ignored the text behind it.
    const std::size_t first_lf = text.find('\n');
    const bool uses_lf =
        first_lf != std::string::npos && text.find_first_of("\r\n") + 1 >= first_lf;
    bool in_comment = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '\r' && text[i + 1] != '\n') text[i] = uses_lf && in_comment ? ' ' : '\n';
        in_comment = text[i] == '#' || (in_comment && text[i] != '\n');
    }
    return text;
}

}  // namespace durability::config
