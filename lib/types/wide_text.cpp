#include "types/wide_text.hpp"

#include "types/number.hpp"

#include "base/utf8.hpp"

#include <boost/nowide/utf/utf.hpp>

namespace durability::types {

std::string utf8_of_wide(const std::uint8_t* units,
                         std::size_t count,
                         std::size_t width,
                         std::endian order) {
    using Utf16 = boost::nowide::utf::utf_traits<char16_t>;
    const auto unit = [&](std::size_t i) {
        return i < count ? static_cast<char32_t>(unsigned_of(units + width * i, width, order)) : 0;
    };
    std::string text;
    for (std::size_t i = 0; i < count; ++i) {
        const char32_t first = unit(i);
        const char32_t second = unit(i + 1);
        const auto high = static_cast<char16_t>(first);
        const auto low = static_cast<char16_t>(second);
        const bool is_pair = high == first && low == second && Utf16::is_first_surrogate(high) &&
                             Utf16::is_second_surrogate(low);
        append_utf8(text, is_pair ? Utf16::combine_surrogate(high, low) : first);
        if (is_pair) ++i;
    }
    return text;
}

}  // namespace durability::types
