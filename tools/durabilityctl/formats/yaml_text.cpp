#include "durabilityctl/formats/yaml_text.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

namespace durability::ctl {
namespace {

constexpr std::string_view digits = "0123456789";

// Reads a text from its front; what does not fit leaves it where it is.
class Scanner {
  public:
    explicit Scanner(std::string_view text) : rest_(text) {}

    [[nodiscard]] bool is_done() const { return rest_.empty(); }
    bool one_of(std::string_view characters) {
        const bool fits =
            !rest_.empty() && characters.find(rest_.front()) != std::string_view::npos;
        if (fits) rest_.remove_prefix(1);
        return fits;
    }
    std::size_t many_of(std::string_view characters) {
        const std::size_t count = std::min(rest_.find_first_not_of(characters), rest_.size());
        rest_.remove_prefix(count);
        return count;
    }
    bool word(std::string_view expected) {
        const bool fits = rest_.starts_with(expected);
        if (fits) rest_.remove_prefix(expected.size());
        return fits;
    }
    bool digits_of(std::size_t least, std::size_t most) {
        std::size_t count = 0;
        while (count < most && one_of(digits))
            ++count;
        return count >= least;
    }

  private:
    std::string_view rest_;
};

// ":59", once or more: numbers to the base of 60.
bool pass_sixties(Scanner& in) {
    bool any = false;
    while (in.one_of(":")) {
        if (in.one_of("012345")) {
            in.one_of(digits);
        } else if (!in.one_of(digits)) {
            return false;
        }
        any = true;
    }
    return any;
}

bool is_integer(std::string_view text) {
    Scanner in(text);
    in.one_of("+-");
    if (in.one_of("0")) {
        if (in.is_done()) return true;
        if (in.one_of("b")) return in.many_of("01_") > 0 && in.is_done();
        if (in.one_of("x")) return in.many_of("0123456789abcdefABCDEF_") > 0 && in.is_done();
        return in.many_of("01234567_") > 0 && in.is_done();
    }
    if (!in.one_of(digits)) return false;
    in.many_of("0123456789_");
    return in.is_done() || (pass_sixties(in) && in.is_done());
}

bool is_floating(std::string_view text) {
    constexpr std::array<std::string_view, 3> no_numbers{".nan", ".NaN", ".NAN"};
    if (std::ranges::find(no_numbers, text) != no_numbers.end()) return true;
    Scanner in(text);
    const bool has_sign = in.one_of("+-");
    Scanner infinity = in;
    if (infinity.word(".inf") || infinity.word(".Inf") || infinity.word(".INF"))
        return infinity.is_done();
    const bool has_digits = in.one_of(digits);
    if (has_digits) in.many_of("0123456789_");
    Scanner sixties = in;
    if (has_digits && pass_sixties(sixties) && sixties.one_of(".")) {
        sixties.many_of("0123456789_");
        return sixties.is_done();
    }
    if (!in.one_of(".")) return false;
    if (!has_digits && (has_sign || !in.one_of(digits))) return false;
    in.many_of("0123456789_");
    if (in.one_of("eE")) return in.one_of("+-") && in.many_of(digits) > 0 && in.is_done();
    return in.is_done();
}

// "2001-12-14", "2001-12-14 21:59:43.10 -5"
bool is_time(std::string_view text) {
    Scanner in(text);
    if (!in.digits_of(4, 4) || !in.one_of("-")) return false;
    Scanner date = in;
    if (date.digits_of(2, 2) && date.one_of("-") && date.digits_of(2, 2) && date.is_done())
        return true;
    if (!in.digits_of(1, 2) || !in.one_of("-") || !in.digits_of(1, 2)) return false;
    if (!in.one_of("Tt") && in.many_of(" \t") == 0) return false;
    if (!in.digits_of(1, 2) || !in.one_of(":") || !in.digits_of(2, 2) || !in.one_of(":") ||
        !in.digits_of(2, 2))
        return false;
    if (in.one_of(".")) in.many_of(digits);
    if (in.is_done()) return true;
    in.many_of(" \t");
    if (in.one_of("Z")) return in.is_done();
    if (!in.one_of("+-") || !in.digits_of(1, 2)) return false;
    return in.is_done() || (in.one_of(":") && in.digits_of(2, 2) && in.is_done());
}

// What YAML 1.1 reads as something else than a text.
bool is_other_value(std::string_view text) {
    constexpr auto words = std::to_array<std::string_view>(
        {"",   "~",  "null", "Null", "NULL", "yes",   "Yes",   "YES",   "no",
         "No", "NO", "true", "True", "TRUE", "false", "False", "FALSE", "on",
         "On", "ON", "off",  "Off",  "OFF",  "=",     "<<"});
    return std::ranges::find(words, text) != words.end() || is_integer(text) || is_floating(text) ||
           is_time(text);
}

bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\n';
}

// A character that means something to YAML where it stands.
bool is_indicator(std::string_view text, std::size_t at) {
    const char c = text[at];
    const bool blank_follows = at + 1 == text.size() || is_blank(text[at + 1]);
    if (c == ':') return blank_follows;
    if (at == 0 && (c == '-' || c == '?')) return blank_follows;
    if (c == '#') return at == 0 || is_blank(text[at - 1]);
    return at == 0 && std::string_view(",[]{}&*!|>'\"%@`").find(c) != std::string_view::npos;
}

// Which forms a text can have.
struct Forms {
    bool bare{true};
    bool single{true};
};

Forms forms_of(std::string_view text) {
    const bool is_marker = text.starts_with("---") || text.starts_with("...");
    const bool has_edge = !text.empty() && (text.front() == ' ' || text.back() == ' ');
    Forms forms;
    forms.bare = !is_marker && !has_edge && !is_other_value(text);
    for (std::size_t at = 0; at < text.size();) {
        const CodePoint c = decode_utf8(text.substr(at));
        const bool is_break = c.value == '\n';
        if (is_break || is_indicator(text, at)) forms.bare = false;
        // Blanks around the end of a line would be lost.
        const bool beside_blank = is_break && ((at > 0 && text[at - 1] == ' ') ||
                                               (at + 1 < text.size() && text[at + 1] == ' '));
        if (beside_blank || (!is_break && !is_harmless(c.value))) forms.bare = forms.single = false;
        at += std::max<std::size_t>(c.length, 1);
    }
    return forms;
}

// An end of line is written as an empty line, and the text goes on indented.
std::string single_quoted(std::string_view text, std::size_t indent) {
    std::string quoted = "'";
    for (std::size_t at = 0; at < text.size(); ++at) {
        const bool is_first_break = text[at] == '\n' && (at == 0 || text[at - 1] != '\n');
        const bool is_last_break =
            text[at] == '\n' && (at + 1 == text.size() || text[at + 1] != '\n');
        if (text[at] == '\'' || is_first_break) quoted += text[at];
        quoted += text[at];
        if (is_last_break) quoted.append(indent, ' ');
    }
    return quoted + '\'';
}

std::string escaped(char32_t c) {
    constexpr auto letters = std::to_array<std::pair<char32_t, char>>({{0x00, '0'},
                                                                       {0x07, 'a'},
                                                                       {0x08, 'b'},
                                                                       {0x09, 't'},
                                                                       {0x0a, 'n'},
                                                                       {0x0b, 'v'},
                                                                       {0x0c, 'f'},
                                                                       {0x0d, 'r'},
                                                                       {0x1b, 'e'},
                                                                       {0x22, '"'},
                                                                       {0x5c, '\\'},
                                                                       {0x85, 'N'},
                                                                       {0x2028, 'L'},
                                                                       {0x2029, 'P'}});
    const auto found = std::ranges::find(letters, c, &std::pair<char32_t, char>::first);
    if (found != letters.end()) return {'\\', found->second};
    const auto number = static_cast<std::uint32_t>(c);
    if (number < 0x100) return fmt::format("\\x{:02X}", number);
    return number < 0x10000 ? fmt::format("\\u{:04X}", number) : fmt::format("\\U{:08X}", number);
}

std::string double_quoted(std::string_view text) {
    std::string quoted = "\"";
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        const std::size_t length = std::max<std::size_t>(c.length, 1);
        const bool is_plain = is_harmless(c.value) && c.value < 0x10000;
        if (!is_plain || c.value == '"' || c.value == '\\') {
            quoted += escaped(c.value);
        } else {
            quoted += text.substr(0, length);
        }
        text.remove_prefix(length);
    }
    return quoted + '"';
}

}  // namespace

std::string yaml_text(std::string_view text, std::size_t indent) {
    const Forms forms = forms_of(text);
    if (forms.bare) return std::string(text);
    return forms.single ? single_quoted(text, indent) : double_quoted(text);
}

std::string yaml_name(std::string_view text) {
    const bool has_lines = text.find('\n') != std::string_view::npos;
    return has_lines ? double_quoted(text) : yaml_text(text, 0);
}

std::string yaml_number(double value) {
    if (std::isnan(value)) return ".nan";
    if (std::isinf(value)) return value < 0 ? "-.inf" : ".inf";
    std::string text = fmt::format("{}", value);
    if (text.find('.') == std::string::npos)
        text.insert(std::min(text.find('e'), text.size()), ".0");
    return text;
}

}  // namespace durability::ctl
