#include "service/core/limit_book.hpp"

#include "base/strings.hpp"

#include <algorithm>

namespace durability::service {
namespace {

// The option that the value begins with; empty when it begins with none.
std::string_view option_in(std::string_view value) {
    if (!value.starts_with("limits.")) return "";
    return value.substr(0, value.find_first_not_of("abcdefghijklmnopqrstuvwxyz_."));
}

}  // namespace

void LimitBook::note(const Event& event) {
    std::string_view limit;
    std::uint64_t times = 1;
    for (const auto& [key, value] : event.fields) {
        if (key == "limit") limit = value;
        if (key == "count") times = parse_integer<std::uint64_t>(value).value_or(1);
    }
    if (!limit.empty()) count_refusal(limit, times);
}

void LimitBook::count_refusal(std::string_view limit, std::uint64_t times) {
    const std::string_view option = option_in(limit);
    if (!option.empty()) refused_[std::string(option)] += times;
}

void LimitBook::note(const LimitUses& uses) {
    for (std::size_t i = 0; i < uses.size(); ++i)
        highest_[i] = std::max(highest_[i], uses[i].used);
}

std::uint64_t LimitBook::refused(std::string_view limit) const {
    const auto found = refused_.find(limit);
    return found == refused_.end() ? 0 : found->second;
}

}  // namespace durability::service
