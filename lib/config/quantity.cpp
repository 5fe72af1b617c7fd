#include "config/quantity.hpp"

#include "base/strings.hpp"
#include "base/text.hpp"
#include "durability/contract.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>

namespace durability::config {
namespace {

struct Unit {
    std::string_view names;  // each between spaces
    std::uint64_t factor;
};
constexpr std::array time_units{
    Unit{" ns nsec nanosecond nanoseconds ", 1},
    Unit{" us \u00b5s \u03bcs usec microsecond microseconds ", 1'000},
    Unit{" ms msec millisecond milliseconds ", 1'000'000},
    Unit{" s sec secs second seconds ", 1'000'000'000},
    Unit{" m min mins minute minutes ", 60'000'000'000},
    Unit{" h hr hrs hour hours ", 3'600'000'000'000},
    Unit{" d day days ", 86'400'000'000'000},
    Unit{" w week weeks ", 604'800'000'000'000},
};
constexpr std::array size_units{
    Unit{" b byte bytes ", 1},
    Unit{" kb ", 1'000},
    Unit{" mb ", 1'000'000},
    Unit{" gb ", 1'000'000'000},
    Unit{" tb ", 1'000'000'000'000},
    Unit{" ki kib ", 1ULL << 10U},
    Unit{" mi mib ", 1ULL << 20U},
    Unit{" gi gib ", 1ULL << 30U},
    Unit{" ti tib ", 1ULL << 40U},
};

// One number with its unit.
struct Term {
    std::string_view whole;
    std::string_view fraction;
    std::string_view unit;
};

// Removes the first term from `text`.
Term take_term(std::string_view& text) {
    const auto take = [&](std::size_t length) {
        const std::string_view taken = text.substr(0, length);
        text.remove_prefix(taken.size());
        return taken;
    };
    Term term;
    take(text.find_first_not_of(' '));
    term.whole = take(text.find_first_not_of("0123456789"));
    if (text.starts_with('.'))
        term.fraction = take(text.find_first_not_of("0123456789", 1)).substr(1);
    take(text.find_first_not_of(' '));
    term.unit = take(text.find_first_of("0123456789. "));
    take(text.find_first_not_of(' '));
    return term;
}

tl::unexpected<std::string> advice(std::string text = {}) {
    return tl::unexpected(std::move(text));
}

tl::expected<std::uint64_t, std::string> factor_of(const Term& term, std::span<const Unit> units) {
    if (term.unit == "-") return advice("write a positive number");
    if (term.whole.empty() && term.fraction.empty()) return advice();
    if (term.unit == ",")
        return advice("a comma may separate decimals or thousands: write 1.5 or 1500");
    const std::string name = fmt::format(" {} ", lower_case(term.unit));
    for (const Unit& unit : units) {
        if (unit.names.find(name) != std::string_view::npos) return unit.factor;
    }
    return advice();
}

// Integer arithmetic keeps values such as 0.1s exact.
tl::expected<std::uint64_t, std::string> amount_of(const Term& term,
                                                   std::uint64_t factor,
                                                   std::uint64_t max) {
    const auto whole = parse_integer<std::uint64_t>(term.whole.empty() ? "0" : term.whole);
    std::uint64_t part = 0;
    for (auto digit = term.fraction.rbegin(); digit != term.fraction.rend(); ++digit)
        part = (part + static_cast<std::uint64_t>(*digit - '0') * factor) / 10;
    if (!whole || part > max || *whole > (max - part) / factor)
        return advice("the value is too large");
    return *whole * factor + part;
}

}  // namespace

bool means_no_limit(std::string_view text) {
    const std::string word = lower_case(text);
    return word == "unlimited" || word == "infinite";
}

tl::expected<Duration, std::string> read_duration(std::string_view text) {
    if (means_no_limit(text)) return infinite_duration;
    if (text == "0") return Duration::zero();
    const auto max = static_cast<std::uint64_t>(infinite_duration.count()) - 1;
    std::uint64_t total = 0;
    std::uint64_t previous_factor = unlimited;
    do {
        const Term term = take_term(text);
        if (term.unit.empty() && !term.whole.empty())
            return advice(
                fmt::format("a time needs a unit, such as {}s", printable(term.whole, 20)));
        if (term.unit == "M") return advice("M may mean minutes or months: write min or d");
        const auto factor = factor_of(term, time_units);
        if (!factor) return advice(factor.error());
        if (*factor >= previous_factor) return advice("write each unit once, the largest first");
        previous_factor = *factor;
        const auto amount = amount_of(term, *factor, max - total);
        if (!amount) return advice(amount.error());
        total += *amount;
    } while (!text.empty());
    return Duration(static_cast<Duration::rep>(total));
}

tl::expected<std::uint64_t, std::string> read_size(std::string_view text) {
    if (means_no_limit(text)) return unlimited;
    // "010" is refused: to some readers it is eight.
    if (const auto bytes = parse_integer<std::uint64_t>(text);
        bytes && *bytes != unlimited && std::to_string(*bytes) == text)
        return *bytes;
    const Term term = take_term(text);
    if (const auto at = std::string_view("kmgt").find(lower_case(term.unit));
        term.unit.size() == 1 && at != std::string_view::npos) {
        return advice(fmt::format("{0} may be decimal or binary: write {0}B or {0}iB", "KMGT"[at]));
    }
    const auto factor = factor_of(term, size_units);
    if (!factor) return advice(factor.error());
    if (!text.empty()) return advice();
    // In "500mb" the letter case carries no meaning; in "500Mb" it may.
    if (term.unit.ends_with('b') && term.unit != lower_case(term.unit))
        return advice("a lower-case b may mean bits: write B for bytes");
    return amount_of(term, *factor, unlimited - 1);
}

}  // namespace durability::config
