#include "config/encoding.hpp"

#include <boost/endian/conversion.hpp>
#include <boost/nowide/utf/convert.hpp>

#include <cstring>
#include <string_view>
#include <utility>

namespace durability::config {
namespace {

using boost::nowide::utf::convert_string;

constexpr std::string_view utf8_mark = "\xef\xbb\xbf";

// Between the byte order that the mark names and that of this machine.
void reorder(std::u16string& units, std::string_view mark) {
    using boost::endian::order;
    for (char16_t& unit : units)
        boost::endian::conditional_reverse_inplace(
            unit, mark.starts_with('\xfe') ? order::big : order::little, order::native);
}

}  // namespace

DecodedText decode_text(std::string bytes) {
    DecodedText text{std::move(bytes), {}};
    const std::string mark = text.utf8.substr(0, 2);
    if ((mark == "\xff\xfe" || mark == "\xfe\xff") && text.utf8.size() % 2 == 0) {
        std::u16string units(text.utf8.size() / 2, u'\0');
        std::memcpy(units.data(), text.utf8.data(), text.utf8.size());
        reorder(units, mark);
        text = {convert_string<char>(units.data() + 1, units.data() + units.size()), mark};
    }
    if (text.utf8.starts_with(utf8_mark)) {
        text.utf8.erase(0, utf8_mark.size());
        if (text.byte_order_mark.empty()) text.byte_order_mark = utf8_mark;
    }
    return text;
}

std::string encode_text(const DecodedText& text) {
    if (text.byte_order_mark.size() != 2) return text.byte_order_mark + text.utf8;
    auto units = convert_string<char16_t>(text.utf8.data(), text.utf8.data() + text.utf8.size());
    reorder(units, text.byte_order_mark);
    return text.byte_order_mark +
           std::string(reinterpret_cast<const char*>(units.data()), 2 * units.size());
}

std::string normalize_encoding(std::string text) {
    text = decode_text(std::move(text)).utf8;
    // In a file whose first line ends with LF, a stray CR does not end a comment, because an editor
    // shows the text behind it as a part of the comment.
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
