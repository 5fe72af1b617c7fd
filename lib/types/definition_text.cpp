#include "types/definition_text.hpp"

#include "types/wide_text.hpp"

#include "base/bytes.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace durability::types {
namespace {

// The first match applies.
constexpr auto editor_spellings = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"\r\n", "\n"},
    {"\r", "\n"},
    {"\ufeff", ""},   // byte order mark
    {"\u00a0", " "},  // no-break space
    {"\x1a", ""},     // DOS end-of-file mark
});

std::string decoded_file(std::string_view file) {
    const bool is_little = file.starts_with("\xff\xfe");
    if (!is_little && !file.starts_with("\xfe\xff")) return std::string(file);
    const Buffer bytes(file.begin(), file.end());
    return utf8_of_wide(
        bytes.data(), bytes.size() / 2, 2, is_little ? std::endian::little : std::endian::big);
}

}  // namespace

std::string normalized_definition(std::string_view file) {
    const std::string decoded = decoded_file(file);
    std::string text;
    for (std::string_view rest = decoded; !rest.empty();) {
        const auto* const found = std::ranges::find_if(
            editor_spellings, [rest](const auto& one) { return rest.starts_with(one.first); });
        const bool is_plain = found == editor_spellings.end();
        text += is_plain ? rest.substr(0, 1) : found->second;
        rest.remove_prefix(is_plain ? 1 : found->first.size());
    }
    return text;
}

}  // namespace durability::types
