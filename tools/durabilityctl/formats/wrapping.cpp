#include "durabilityctl/formats/wrapping.hpp"

#include <algorithm>
#include <cctype>

namespace durability::ctl {
namespace {

constexpr std::size_t continuation_indent = 6;
constexpr std::string_view quote_marks = "'\"`";

// The position of the mark that closes the one at `open`; `open` itself if there is none, as for
// the apostrophe of "daemon's".
std::size_t closing_quote(std::string_view text, std::size_t open) {
    const char before = open == 0 ? ' ' : text[open - 1];
    if (before == '\\' || std::isalnum(static_cast<unsigned char>(before)) != 0) return open;
    const bool has_escapes = text[open] == '"' || before == '$';
    for (std::size_t at = open + 1; at < text.size(); ++at) {
        if (text[at] == text[open]) return at;
        if (has_escapes && text[at] == '\\') ++at;
    }
    return open;
}

// The end of the word that begins at `at`. Spaces within quotes belong to the word.
std::size_t end_of_word(std::string_view text, std::size_t at) {
    for (; at < text.size() && text[at] != ' '; ++at) {
        if (quote_marks.find(text[at]) != std::string_view::npos) at = closing_quote(text, at);
    }
    return at;
}

// Likewise, but a command without quotes around it counts as one word. Such a command ends with its
// quoted operand, with a punctuation mark, or with the text.
std::size_t end_of_unbreakable(std::string_view text, std::size_t at) {
    const bool is_command =
        text.substr(at).starts_with("sudo ") || text.substr(at).starts_with("durabilityctl ");
    std::size_t end = end_of_word(text, at);
    while (is_command && end < text.size() &&
           std::string_view("'.,;:").find(text[end - 1]) == std::string_view::npos)
        end = end_of_word(text, end + 1);
    return end;
}

// `line` has no line feed. Spaces are kept, except where the line is broken.
std::string broken(std::string_view line, std::size_t indent) {
    std::string out;
    std::size_t column = 0;
    for (std::size_t at = 0; at < line.size();) {
        const std::size_t word = std::min(line.find_first_not_of(' ', at), line.size());
        const std::size_t end = end_of_unbreakable(line, word);
        const bool fits = column + display_width(line.substr(at, end - at)) <= screen_width;
        if (!fits && at > 0) {
            if (word == end) break;
            out += '\n' + std::string(indent, ' ');
            column = indent;
            at = word;
        }
        out += line.substr(at, end - at);
        column += display_width(line.substr(at, end - at));
        at = end;
    }
    return out;
}

}  // namespace

std::size_t display_width(std::string_view text) {
    std::size_t width = 0;
    bool is_in_sequence = false;
    for (const char c : text) {
        is_in_sequence = is_in_sequence || c == '\x1b';
        if (!is_in_sequence && (static_cast<unsigned char>(c) & 0xc0U) != 0x80U) ++width;
        is_in_sequence = is_in_sequence && c != 'm';
    }
    return width;
}

std::string wrapped(std::string_view text, std::size_t indent) {
    return broken(std::string(indent, ' ').append(text), indent) + '\n';
}

std::string wrapped_lines(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        out += broken(line, continuation_indent);
        if (line.size() < text.size()) out += '\n';
        text.remove_prefix(std::min(text.size(), line.size() + 1));
    }
    return out;
}

}  // namespace durability::ctl
