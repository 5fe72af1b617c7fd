#include "durabilityctl/formats/topic_selector.hpp"

#include "base/exact_pattern.hpp"
#include "base/glob.hpp"
#include "base/quoting.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <climits>

namespace durability::ctl {

TopicSelector TopicSelector::exactly(std::string_view topic) {
    return TopicSelector(exact_pattern(topic));
}

Result<TopicSelector> TopicSelector::parse(const std::string& operand) {
    if (operand.empty()) return fail(Errc::invalid_argument, "the topic name is empty");
    std::string pattern = operand;
    if (operand.starts_with('/')) {
        if (const auto problem = check_ros_topic(operand)) {
            return fail(Errc::invalid_argument,
                        fmt::format("{}: {}{}{}",
                                    quote_if_needed(operand),
                                    problem->message,
                                    problem->hint.empty() ? "" : "; ",
                                    problem->hint));
        }
        pattern = dds_topic_of_ros(operand);
    } else if (!ros_topic_of_dds(operand) && !operand.starts_with("[/]") &&
               !check_ros_topic("/" + operand)) {
        pattern = dds_topic_of_ros("/" + operand);
    }
    const bool is_pattern = pattern.find_first_of("*?[") != std::string::npos;
    return is_pattern ? TopicSelector(pattern) : exactly(pattern);
}

std::optional<TopicSelector> TopicSelector::as_plain_dds(const std::string& operand) {
    const auto parsed = parse(operand);
    if (!parsed || parsed->pattern() != dds_topic_of_ros("/" + operand)) return std::nullopt;
    const std::size_t wildcard = operand.find_first_of("*?[");
    if (wildcard == std::string::npos) return exactly(operand);
    if (dds_topic_of_ros("/").starts_with(operand.substr(0, wildcard))) return std::nullopt;
    return TopicSelector(operand);
}

bool TopicSelector::matches(const std::string& topic) const {
    return matches_pattern(pattern_, topic);
}

std::string TopicSelector::only_topic() const {
    return exact_name(pattern_).value_or("");
}

bool TopicSelector::names(const std::string& topic) const {
    return exact_name(pattern_) == topic;
}

std::string TopicSelector::label() const {
    const std::string topic = exact_name(pattern_).value_or(pattern_);
    return printable(ros_topic_of_dds(topic).value_or(topic));
}

std::string TopicSelector::command(std::string_view verb) const {
    std::string topic = exact_name(pattern_).value_or(pattern_);
    // A DDS name with a leading slash could be taken for a ROS 2 topic.
    if (topic.starts_with('/')) topic = pattern_;
    return ctl_command(verb, ros_topic_of_dds(topic).value_or(topic));
}

std::string TopicSelector::yaml() const {
    const auto ros = ros_topic_of_dds(pattern_);
    return yaml_quoted(ros && !check_ros_topic(*ros) ? *ros : pattern_);
}

std::string TopicSelector::file_name() const {
    const auto ros = ros_topic_of_dds(pattern_);
    std::string stem = ros ? "keep-" : "keep-dds-";
    for (const char c : ros ? ros->substr(1) : pattern_) {
        const auto byte = static_cast<unsigned char>(c);
        if (std::isalnum(byte) != 0 || c == '_') {
            stem += c;
        } else {
            stem += c == '/' ? "." : fmt::format("%{:02x}", byte);
        }
    }
    // The bound must stay, or a rule that is there would get a second file.
    if (stem.size() + std::string_view(".yaml.tmp").size() <= NAME_MAX) return stem + ".yaml";
    constexpr std::size_t readable_prefix = 64;
    const auto digest = sha256(Buffer(pattern_.begin(), pattern_.end()));
    return fmt::format("{}-{}.yaml", stem.substr(0, readable_prefix), to_hex(digest));
}

}  // namespace durability::ctl
