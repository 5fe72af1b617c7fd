#include "security/access_control/subject_name.hpp"

#include "base/strings.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace durability::security {
namespace {

std::string canonical_attribute_type(std::string_view type) {
    using Alias = std::pair<std::string_view, std::string_view>;
    constexpr std::array aliases{Alias{"COMMONNAME", "CN"},
                                 Alias{"2.5.4.3", "CN"},
                                 Alias{"COUNTRYNAME", "C"},
                                 Alias{"LOCALITYNAME", "L"},
                                 Alias{"S", "ST"},
                                 Alias{"STATEORPROVINCENAME", "ST"},
                                 Alias{"ORGANIZATIONNAME", "O"},
                                 Alias{"ORGANIZATIONALUNITNAME", "OU"},
                                 Alias{"E", "EMAILADDRESS"},
                                 Alias{"EMAIL", "EMAILADDRESS"},
                                 Alias{"1.2.840.113549.1.9.1", "EMAILADDRESS"}};
    std::string upper = upper_case(trimmed(type));
    const auto* const alias = std::ranges::find(aliases, upper, &Alias::first);
    return alias == aliases.end() ? upper : std::string(alias->second);
}

// Whether the text begins with "TYPE=". A separator before anything else is part of a value, as in
// "O=Example, Inc." or "/CN=/robot/arm".
bool begins_attribute(std::string_view text) {
    constexpr std::string_view type_characters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-";
    constexpr std::string_view space = " \t\r\n";
    const auto begin = text.find_first_not_of(space);
    const auto end = text.find_first_not_of(type_characters, begin);
    const auto sign = text.find_first_not_of(space, end);
    return end != begin && sign != std::string_view::npos && text[sign] == '=';
}

// Takes what follows a backslash from `rest`: two hexadecimal digits, or one character.
char take_escaped(std::string_view& rest) {
    const auto octet =
        rest.size() >= 2 ? parse_integer<std::uint8_t>(rest.substr(0, 2), 16) : std::nullopt;
    const char character = octet ? static_cast<char>(*octet) : rest.front();
    rest.remove_prefix(octet ? 2 : 1);
    return character;
}

// Takes a value and the separator behind it from `rest`.
std::string take_attribute_value(std::string_view& rest, std::string_view separators) {
    std::string value;
    std::size_t significant = 0;  // the length without unescaped space at the end
    bool is_quoted = false;
    while (!rest.empty()) {
        const char c = rest.front();
        rest.remove_prefix(1);
        const bool is_space = !is_quoted && trimmed({&c, 1}).empty();
        if (c == '"' && (is_quoted || value.empty())) {
            is_quoted = !is_quoted;
            continue;
        }
        if (!is_quoted && separators.find(c) != std::string_view::npos && begins_attribute(rest))
            break;
        if (is_space && value.empty()) continue;
        value += c == '\\' && !rest.empty() ? take_escaped(rest) : c;
        if (!is_space) significant = value.size();
    }
    value.resize(significant);
    return value;
}

}  // namespace

bool names_subject(std::string_view written, std::vector<NameAttribute> subject) {
    std::string_view rest = trimmed(written);
    const bool is_old_form = rest.starts_with('/');
    if (is_old_form) rest.remove_prefix(1);
    if (!begins_attribute(rest)) return false;
    std::vector<NameAttribute> named;
    while (!rest.empty()) {
        const auto sign = rest.find('=');
        std::string type = canonical_attribute_type(rest.substr(0, sign));
        rest.remove_prefix(sign + 1);
        named.push_back({std::move(type), take_attribute_value(rest, is_old_form ? "/" : ",;+")});
    }
    for (NameAttribute& attribute : subject)
        attribute.type = canonical_attribute_type(attribute.type);
    return std::ranges::is_permutation(named, subject);
}

}  // namespace durability::security
