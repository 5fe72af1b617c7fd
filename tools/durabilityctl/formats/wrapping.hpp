// Breaks text at words. Quoted text and suggested commands stay on one line, even a line that is
// too long, so that they can be copied. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace durability::ctl {

inline constexpr std::size_t screen_width = 80;

// The columns that UTF-8 text takes; colour sequences take none.
[[nodiscard]] std::size_t display_width(std::string_view text);

// One paragraph in lines of at most `screen_width`, each indented; ends with a line feed.
[[nodiscard]] std::string wrapped(std::string_view text, std::size_t indent = 0);

// Breaks only the lines that are too long, and indents what continues them by six columns.
[[nodiscard]] std::string wrapped_lines(std::string_view text);

}  // namespace durability::ctl
