#include "fleet/pki/subject.hpp"

#include "fleet/protocol/head.hpp"

#include "base/strings.hpp"

#include <fmt/format.h>

namespace durability::fleet {

std::string Subject::text() const {
    return generation == 0 ? "CN=" + name : fmt::format("CN={},OU={}", name, generation);
}

std::optional<Subject> parse_subject(std::string_view text) {
    constexpr std::string_view name_key = "CN=";
    constexpr std::string_view generation_key = ",OU=";
    constexpr std::int64_t largest_generation = 1'000'000'000'000;
    if (!text.starts_with(name_key)) return std::nullopt;
    const std::string_view rest = text.substr(name_key.size());
    const std::size_t end = rest.find(generation_key);
    Subject subject{std::string(rest.substr(0, end))};
    if (end != rest.npos) {
        const std::string_view digits = rest.substr(end + generation_key.size());
        subject.generation = parse_integer<std::int64_t>(digits).value_or(-1);
    }
    if (subject.generation < 0 || subject.generation > largest_generation ||
        !is_member_name(subject.name) || subject.text() != text)
        return std::nullopt;
    return subject;
}

}  // namespace durability::fleet
