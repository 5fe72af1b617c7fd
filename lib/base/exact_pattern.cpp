#include "base/exact_pattern.hpp"

namespace durability {

std::string exact_pattern(std::string_view name) {
    std::string pattern;
    for (const char c : name) {
        const bool is_invisible = static_cast<unsigned char>(c) <= ' ' || c == '\x7f';
        if (c == '*' || c == '?' || c == '[' || is_invisible || (c == '/' && pattern.empty())) {
            pattern += {'[', c, ']'};
        } else {
            pattern += c;
        }
    }
    return pattern;
}

std::optional<std::string> exact_name(std::string_view pattern) {
    std::string name;
    for (std::string_view rest = pattern; !rest.empty();) {
        const bool is_set = rest.size() >= 3 && rest[0] == '[' && rest[2] == ']';
        name += rest[is_set ? 1 : 0];
        rest.remove_prefix(is_set ? 3 : 1);
    }
    if (exact_pattern(name) != pattern) return std::nullopt;
    return name;
}

}  // namespace durability
