#include "base/bytes.hpp"

#include <boost/algorithm/hex.hpp>

namespace durability {

std::string to_hex(ByteView bytes) {
    std::string text(2 * bytes.size(), '\0');
    boost::algorithm::hex_lower(bytes.begin(), bytes.end(), text.data());
    return text;
}

bool is_lower_hex(std::string_view text) {
    return text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::optional<std::string> parse_hex(std::string_view digits) {
    if (digits.size() % 2 != 0 || !is_lower_hex(digits)) return std::nullopt;
    return boost::algorithm::unhex(std::string(digits));
}

}  // namespace durability
