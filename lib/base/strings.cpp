#include "base/strings.hpp"

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/split.hpp>
#include <boost/algorithm/string/trim.hpp>

#include <locale>

namespace durability {

std::string lower_case(std::string_view text) {
    return boost::to_lower_copy(std::string(text), std::locale::classic());
}

std::string upper_case(std::string_view text) {
    return boost::to_upper_copy(std::string(text), std::locale::classic());
}

std::string_view trimmed(std::string_view text) {
    return boost::trim_copy(text, std::locale::classic());
}

std::vector<std::string_view> split(std::string_view text, std::string_view separators) {
    std::vector<std::string_view> parts;
    boost::split(
        parts, text, [separators](char c) { return separators.find(c) != separators.npos; });
    return parts;
}

std::vector<std::string> split_list(std::string_view text, std::string_view separators) {
    std::vector<std::string> entries;
    for (const std::string_view part : split(text, separators)) {
        if (const std::string_view entry = trimmed(part); !entry.empty())
            entries.emplace_back(entry);
    }
    return entries;
}

}  // namespace durability
