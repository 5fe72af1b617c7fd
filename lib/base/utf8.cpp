#include "base/utf8.hpp"

#include <boost/nowide/utf/utf.hpp>

#include <iterator>

namespace durability {

namespace utf = boost::nowide::utf;

CodePoint decode_utf8(std::string_view text) {
    const char* at = text.data();
    const char32_t value = utf::utf_traits<char>::decode(at, text.data() + text.size());
    if (!utf::is_valid_codepoint(value)) return {};
    return {value, static_cast<std::size_t>(at - text.data())};
}

void append_utf8(std::string& text, char32_t character) {
    utf::utf_traits<char>::encode(utf::is_valid_codepoint(character) ? character : U'\ufffd',
                                  std::back_inserter(text));
}

std::string valid_utf8(std::string_view text) {
    constexpr char32_t replacement = 0xfffd;
    std::string valid;
    valid.reserve(text.size());
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        if (c.length == 0) {
            append_utf8(valid, replacement);
        } else {
            valid += text.substr(0, c.length);
        }
        text.remove_prefix(c.length == 0 ? 1 : c.length);
    }
    return valid;
}

bool is_harmless(char32_t c) {
    if (c < 0x20 || (c >= 0x7f && c < 0xa0)) return false;
    if (c == 0x2028 || c == 0x2029 || c == 0xfeff) return false;
    return !(c >= 0x200b && c <= 0x200f) && !(c >= 0x202a && c <= 0x202e) &&
           !(c >= 0x2066 && c <= 0x2069);
}

}  // namespace durability
