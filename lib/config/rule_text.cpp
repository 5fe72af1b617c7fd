#include "config/rule_text.hpp"

#include "config/loader.hpp"
#include "config/schema.hpp"
#include "model/cover_rule.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <string_view>

namespace durability::config {
namespace {

// What the loader makes of a rule that says nothing else.
TopicRule plain_rule(std::string topic) {
    const std::string name = format_value(*find_option("topics[].topic"), &topic);
    const auto loaded = load_text("", fmt::format("topics: [{{topic: {}}}]", name));
    return loaded ? loaded->config.topics.front() : TopicRule{};
}

}  // namespace

std::string other_options(const Config& config, TopicRule rule, const std::string& topic) {
    TopicRule plain = plain_rule(topic);
    if (asks_for_cover(rule)) {
        keep_instead_of_cover(rule);
        rule.hold = plain.hold;
    }
    // A rule with a ROS 2 name has another default scope.
    const ContractScope standard = config.default_contract.scope;
    const ContractScope scope = rule.default_scope.value_or(standard);
    if (!rule.contract.scope && plain.default_scope.value_or(standard) != scope)
        rule.contract.scope = scope;
    rule.type = ros_type_of_dds(rule.type).value_or(rule.type);
    std::string text;
    std::string_view section;
    for (const Option& option : options()) {
        if (list_of(option) != "topics") continue;
        const std::string_view path = option.path.substr(std::string_view("topics[].").size());
        if (path == "topic" || path == "serve" || path == "storage" || path == "flush" ||
            path == "each_node")
            continue;
        const std::string value = format_value(option, option.slot(Target{.rule = &rule}));
        if (value == format_value(option, option.slot(Target{.rule = &plain}))) continue;
        const std::size_t dot = path.find('.');
        const bool is_below = dot != std::string_view::npos;
        if (is_below && section != path.substr(0, dot)) {
            section = path.substr(0, dot);
            text += fmt::format("    {}:\n", section);
        }
        text += fmt::format(
            "{}{}: {}\n", is_below ? "      " : "    ", path.substr(is_below ? dot + 1 : 0), value);
    }
    return text;
}

}  // namespace durability::config
