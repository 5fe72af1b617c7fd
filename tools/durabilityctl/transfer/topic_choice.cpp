#include "durabilityctl/transfer/topic_choice.hpp"

#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/glob.hpp"
#include "base/quoting.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::ctl {
namespace {

// Returns whether the operand selects anything.
bool mark_chosen(const std::string& operand,
                 std::span<const std::string> topics,
                 std::vector<Chosen>& chosen) {
    const std::vector<std::string> forms = possible_topics(operand);
    for (const std::string& form : forms) {
        const auto named = std::ranges::find(topics, form);
        if (named == topics.end()) continue;
        chosen[static_cast<std::size_t>(named - topics.begin())] = Chosen::by_name;
        return true;
    }
    bool is_found = false;
    for (std::size_t i = 0; i < topics.size(); ++i) {
        const auto matches = [&](const std::string& form) {
            return matches_pattern(form, topics[i]);
        };
        if (std::ranges::none_of(forms, matches)) continue;
        chosen[i] = std::max(chosen[i], Chosen::by_default);
        is_found = true;
    }
    return is_found;
}

}  // namespace

Result<std::vector<Chosen>> choose_topics(std::span<const std::string> operands,
                                          std::span<const std::string> topics,
                                          std::string_view place) {
    std::vector<Chosen> chosen(topics.size(), operands.empty() ? Chosen::by_default : Chosen::no);
    for (const std::string& operand : operands) {
        if (mark_chosen(operand, topics, chosen)) continue;
        std::vector<std::string> names(topics.size());
        std::ranges::transform(
            topics, names.begin(), [](const std::string& topic) { return people_name(topic); });
        const std::vector<std::string_view> known(names.begin(), names.end());
        std::string text = fmt::format("{} has no message of {}", place, quote_if_needed(operand));
        if (const auto near = closest_match(operand, known))
            text += fmt::format("; did you mean {}?", *near);
        return fail(Errc::not_found, std::move(text));
    }
    return chosen;
}

bool may_select(std::span<const std::string> operands, const std::string& topic) {
    std::vector chosen{Chosen::no};
    return std::ranges::any_of(operands, [&](const std::string& operand) {
        return mark_chosen(operand, {&topic, 1}, chosen);
    });
}

std::string how_to_name(const std::string& topic) {
    return "; to include it, add --topic " + shell_word(ros_topic_of_dds(topic).value_or(topic));
}

}  // namespace durability::ctl
