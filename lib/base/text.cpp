#include "base/text.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <vector>

namespace durability {
namespace {

struct Unit {
    std::string_view suffix;
    std::uint64_t factor;
};

// Largest first: formatting takes the first that divides exactly.
constexpr std::array<Unit, 7> duration_units{{{"d", 86'400'000'000'000},
                                              {"h", 3'600'000'000'000},
                                              {"min", 60'000'000'000},
                                              {"s", 1'000'000'000},
                                              {"ms", 1'000'000},
                                              {"us", 1'000},
                                              {"ns", 1}}};
constexpr std::array<Unit, 4> size_units{
    {{"TiB", 1ULL << 40U}, {"GiB", 1ULL << 30U}, {"MiB", 1ULL << 20U}, {"KiB", 1ULL << 10U}}};

template <std::size_t N>
std::string in_largest_unit(std::uint64_t value, const std::array<Unit, N>& units) {
    for (const Unit& unit : units) {
        if (value % unit.factor == 0)
            return std::to_string(value / unit.factor).append(unit.suffix);
    }
    return std::to_string(value);
}

// Edits between two words: insert, delete, replace, swap neighbours (optimal string alignment).
std::size_t edit_distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> before(b.size() + 1);
    std::vector<std::size_t> last(b.size() + 1);
    std::vector<std::size_t> row(b.size() + 1);
    for (std::size_t j = 0; j <= b.size(); ++j)
        last[j] = j;
    for (std::size_t i = 1; i <= a.size(); ++i) {
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t change = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            row[j] = std::min({last[j] + 1, row[j - 1] + 1, change});
            const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
        }
        std::swap(before, last);
        std::swap(last, row);
    }
    return last[b.size()];
}

void append_escaped_octets(std::string& out, std::string_view octets) {
    for (const char c : octets)
        out += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
}

// One character or one octet that is none, as printable() shows it.
std::string escaped(std::string_view text, const CodePoint& c) {
    std::string out;
    switch (c.length == 0 ? U'\0' : c.value) {
        case U'\n':
            return "\\n";
        case U'\r':
            return "\\r";
        case U'\t':
            return "\\t";
        case U'"':
            return "\\\"";
        case U'\\':
            return "\\\\";
        default:
            break;
    }
    if (c.length > 0 && is_harmless(c.value)) {
        out = text.substr(0, c.length);
    } else {
        append_escaped_octets(out, text.substr(0, std::max<std::size_t>(c.length, 1)));
    }
    return out;
}

}  // namespace

std::string format_duration(Duration duration) {
    if (duration == infinite_duration) return "infinite";
    if (duration == Duration::zero()) return "0s";
    const bool negative = duration < Duration::zero();
    // Negated as unsigned: the smallest count has no positive counterpart.
    auto count = static_cast<std::uint64_t>(duration.count());
    if (negative) count = std::uint64_t{0} - count;
    return (negative ? "-" : "") + in_largest_unit(count, duration_units);
}

std::string format_size(std::uint64_t bytes) {
    if (bytes == std::numeric_limits<std::uint64_t>::max()) return "unlimited";
    if (bytes == 0) return "0";
    return in_largest_unit(bytes, size_units);
}

std::string rounded_size(std::uint64_t bytes) {
    if (bytes < 1'024) return std::to_string(bytes) + " B";
    // Where one decimal would show 1024.0, the next unit is the right one.
    constexpr double shows_next_unit = 1'023.95;
    for (auto unit = size_units.rbegin();; ++unit) {
        const double value = static_cast<double>(bytes) / static_cast<double>(unit->factor);
        if (value < shows_next_unit || unit + 1 == size_units.rend())
            return fmt::format("{:.1f} {}", value, unit->suffix);
    }
}

std::string brief_duration(Duration duration) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(duration).count();
    if (seconds < 60) return fmt::format("{} s", seconds);
    if (seconds < 3'600) return fmt::format("{} min", seconds / 60);
    if (seconds < 86'400) return fmt::format("{} h", seconds / 3'600);
    return fmt::format("{} d", seconds / 86'400);
}

std::string counted(std::uint64_t count, std::string_view one) {
    return fmt::format("{} {}{}", count, one, count == 1 ? "" : "s");
}

std::optional<std::string_view> closest_match(std::string_view word,
                                              std::span<const std::string_view> known) {
    // Names are short; anything longer is no misspelling, and comparing costs the product of both.
    constexpr std::size_t longest = 64;
    if (word.empty() || word.size() > longest) return std::nullopt;
    std::optional<std::string_view> best;
    std::size_t best_distance = word.size() / 3 + 2;
    for (const std::string_view candidate : known) {
        const std::size_t distance = edit_distance(word, candidate.substr(0, longest));
        if (distance < best_distance && distance < std::max(word.size(), candidate.size())) {
            best = candidate;
            best_distance = distance;
        }
    }
    if (best || word.size() < 3) return best;
    const auto containing = std::find_if(known.begin(), known.end(), [word](std::string_view name) {
        return name.find(word) != std::string_view::npos;
    });
    if (containing != known.end()) best = *containing;
    return best;
}

bool is_utf8(std::string_view text) {
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        if (c.length == 0) return false;
        text.remove_prefix(c.length);
    }
    return true;
}

namespace {

// The characters in `kept` are not escaped.
std::string escaped_text(std::string_view text, std::size_t max_length, std::string_view kept) {
    std::string out;
    while (!text.empty()) {
        const CodePoint c = decode_utf8(text);
        const bool is_kept = kept.find(text.front()) != std::string_view::npos;
        const std::string shown = is_kept ? std::string(1, text.front()) : escaped(text, c);
        if (out.size() + shown.size() > max_length) return out + "…";
        out += shown;
        text.remove_prefix(std::max<std::size_t>(c.length, 1));
    }
    return out;
}

}  // namespace

std::string printable(std::string_view foreign, std::size_t max_length) {
    return escaped_text(foreign, max_length, {});
}

std::string printable_advice(std::string_view advice) {
    return escaped_text(advice, 4'096, R"("\)");
}

std::string quote_if_needed(std::string_view text) {
    const std::string safe = printable(text);
    const bool bare =
        !text.empty() && safe == text &&
        std::none_of(text.begin(), text.end(), [](char c) { return c == ' ' || c == '='; });
    return bare ? safe : '"' + safe + '"';
}

}  // namespace durability
