#include "base/glob.hpp"

#include <optional>

#include <fnmatch.h>

namespace durability {
namespace {

// What `[` at `open` means for `character`: nothing if there is no closing bracket, else whether
// the set contains it and where the pattern goes on.
struct SetVerdict {
    bool contains{false};
    std::size_t next{0};
};

std::optional<SetVerdict> match_set(std::string_view pattern, std::size_t open, char character) {
    std::size_t at = open + 1;
    const bool negated = at < pattern.size() && (pattern[at] == '!' || pattern[at] == '^');
    if (negated) ++at;
    const std::size_t first = at;
    bool contains = false;
    const auto code = [](char value) { return static_cast<unsigned char>(value); };
    while (at < pattern.size()) {
        // A closing bracket in first place stands for itself (IEEE 1003.1, 2.13.1).
        if (pattern[at] == ']' && at != first) return SetVerdict{contains != negated, at + 1};
        const bool is_range =
            at + 2 < pattern.size() && pattern[at + 1] == '-' && pattern[at + 2] != ']';
        if (is_range) {
            contains |=
                code(pattern[at]) <= code(character) && code(character) <= code(pattern[at + 2]);
            at += 3;
        } else {
            contains |= pattern[at] == character;
            ++at;
        }
    }
    return std::nullopt;
}

// Where the pattern goes on if its element at `at` (not a star) takes `character`.
std::optional<std::size_t> match_one(std::string_view pattern, std::size_t at, char character) {
    if (pattern[at] == '?') return at + 1;
    if (pattern[at] == '[') {
        if (const auto set = match_set(pattern, at, character)) {
            if (!set->contains) return std::nullopt;
            return set->next;
        }
    }
    if (pattern[at] != character) return std::nullopt;
    return at + 1;
}

}  // namespace

bool matches_pattern(const std::string& pattern, std::string_view name) {
    return ::fnmatch(pattern.c_str(), std::string(name).c_str(), FNM_NOESCAPE) == 0;
}

bool glob_matches(std::string_view pattern, std::string_view text) {
    std::size_t at = 0;
    std::size_t position = 0;
    // Only the last star can be worth going back to: an earlier one could take no less.
    std::optional<std::size_t> after_star;
    std::size_t star_position = 0;
    // Names come from the network, and some patterns take the product of both lengths. One that
    // somebody means takes about their sum.
    std::size_t steps_left = 4 * (pattern.size() + text.size()) + 16;
    while (position < text.size()) {
        if (steps_left-- == 0) return false;
        if (at < pattern.size() && pattern[at] == '*') {
            after_star = ++at;
            star_position = position;
            continue;
        }
        const auto next = at < pattern.size() ? match_one(pattern, at, text[position])
                                              : std::optional<std::size_t>{};
        if (next) {
            at = *next;
            ++position;
        } else if (after_star) {
            at = *after_star;
            position = ++star_position;
        } else {
            return false;
        }
    }
    while (at < pattern.size() && pattern[at] == '*')
        ++at;
    return at == pattern.size();
}

std::string example_of(std::string_view pattern, bool has_sets) {
    std::string name;
    for (std::size_t at = 0; at < pattern.size();) {
        if (pattern[at] == '*' || pattern[at] == '?') {
            name += pattern[at++] == '*' ? "durabilityd" : "_";
            continue;
        }
        std::optional<SetVerdict> set;
        char member = '~';
        for (; has_sets && pattern[at] == '[' && member > ' '; --member) {
            set = match_set(pattern, at, member);
            if (!set || (set->contains && !is_pattern({&member, 1}))) break;
        }
        name += set ? member : pattern[at];
        at = set ? set->next : at + 1;
    }
    return name;
}

bool is_pattern(std::string_view name) {
    return name.find_first_of("*?[") != std::string_view::npos;
}

}  // namespace durability
