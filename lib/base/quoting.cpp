#include "base/quoting.hpp"

#include "base/advice.hpp"
#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace durability {
namespace {

bool is_alphanumeric_or(std::string_view others, std::string_view text) {
    return std::ranges::all_of(text, [others](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               others.find(c) != std::string_view::npos;
    });
}

bool is_safe_to_print(std::string_view text) {
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        if (c.length == 0 || !is_harmless(c.value)) return false;
        text.remove_prefix(c.length);
    }
    return true;
}

// Quotes are escaped in octal too, so a shell without $'...' still reads one inert word.
std::string dollar_quoted(std::string_view text) {
    std::string word = "$'";
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if (byte < ' ' || byte > '~' || c == '\'' || c == '\\') {
            word += fmt::format("\\{:03o}", byte);
        } else {
            word += c;
        }
    }
    return word + "'";
}

std::string as_operand(std::string_view text) {
    return (text.starts_with('-') ? "-- " : "") + shell_word(text);
}

}  // namespace

std::string shell_word(std::string_view text) {
    if (!text.empty() && is_alphanumeric_or("_/.-:+,@", text)) return std::string(text);
    if (!is_safe_to_print(text)) return dollar_quoted(text);
    std::string word = "'";
    for (const char c : text) {
        word += c;
        if (c == '\'') word += "\\''";
    }
    return word + "'";
}

std::string ctl_command(std::string_view verb, std::string_view operand) {
    return format_advice("{ctl} {0} {1}", verb, as_operand(operand));
}

std::string fleet_command(std::string_view verb, std::string_view operand) {
    return format_advice("{fleet} {0} {1}", verb, as_operand(operand));
}

std::string cited(const std::string& command) {
    return command.find('\'') == std::string::npos ? fmt::format("'{}'", command) : command;
}

std::string yaml_quoted(std::string_view text) {
    std::string scalar = "\"";
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        const std::string_view bytes = text.substr(0, std::max<std::size_t>(c.length, 1));
        text.remove_prefix(bytes.size());
        if (c.length > 0 && !is_harmless(c.value)) {
            scalar += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(c.value));
            continue;
        }
        if (bytes == "\"" || bytes == "\\") scalar += '\\';
        scalar += bytes;
    }
    return scalar + '"';
}

std::string yaml_name(std::string_view text) {
    // Without a slash, the word could be null, a boolean or a number.
    const bool is_path = text.find('/') != std::string_view::npos && is_alphanumeric_or("_/", text);
    return is_path ? std::string(text) : yaml_quoted(text);
}

}  // namespace durability
