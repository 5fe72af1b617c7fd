#include "config/encoding.hpp"

#include <cstdint>
#include <string_view>

namespace durability::config {
namespace {

void append_utf8(std::string& text, std::uint32_t code) {
    if (code < 0x80) return text.push_back(static_cast<char>(code));
    unsigned following = 1;
    if (code >= 0x800) following = code >= 0x10000 ? 3 : 2;
    text.push_back(static_cast<char>((0xff80U >> following) | (code >> (6 * following))));
    while (following-- > 0)
        text.push_back(static_cast<char>(0x80U | ((code >> (6 * following)) & 0x3fU)));
}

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
        append_utf8(text, code);
    }
    return text;
}

}  // namespace

std::string normalize_encoding(std::string text) {
    const bool is_utf16 = text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff");
    if (is_utf16 && text.size() % 2 == 0) text = from_utf16(text);
    if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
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
