// Plain operations on ASCII text, whatever the locale.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability {

[[nodiscard]] std::string lower_case(std::string_view text);
[[nodiscard]] std::string upper_case(std::string_view text);
// Without white space at either end.
[[nodiscard]] std::string_view trimmed(std::string_view text);

// The parts between any of the `separators`, empty ones included.
[[nodiscard]] std::vector<std::string_view> split(std::string_view text,
                                                  std::string_view separators);
// The parts that are not empty when trimmed.
[[nodiscard]] std::vector<std::string> split_list(std::string_view text,
                                                  std::string_view separators);

// Nothing unless the whole text is a number that fits, without '+', prefix or space.
template <std::integral Number>
[[nodiscard]] std::optional<Number> parse_integer(std::string_view text, int base = 10) {
    Number number{};
    const char* const end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, number, base);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return number;
}

[[nodiscard]] inline std::string_view without_plus(std::string_view number) {
    return number.substr(number.starts_with('+') ? 1 : 0);
}

}  // namespace durability
