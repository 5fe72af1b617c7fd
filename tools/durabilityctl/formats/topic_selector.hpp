// The topics that a rule of `keep` selects, and how the rule and its file are named. Pure.
#pragma once

#include "durability/error.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace durability::ctl {

class TopicSelector {
  public:
    // Selects only the topic with this DDS name, whatever characters it has.
    [[nodiscard]] static TopicSelector exactly(std::string_view topic);
    // Reads an operand that names no known topic: a pattern, or a topic that will appear later.
    [[nodiscard]] static Result<TopicSelector> parse(const std::string& operand);
    // The plain DDS meaning of an operand that parse() takes for a ROS 2 name without its slash.
    // Nothing for any other operand, and for a pattern that could also select ROS 2 topics.
    [[nodiscard]] static std::optional<TopicSelector> as_plain_dds(const std::string& operand);

    // The pattern over DDS names, as the daemon holds it.
    [[nodiscard]] const std::string& pattern() const { return pattern_; }
    [[nodiscard]] bool matches(const std::string& topic) const;
    // The DDS name, if only one topic is selected. Otherwise empty.
    [[nodiscard]] std::string only_topic() const;
    // Whether `topic` is the only topic selected.
    [[nodiscard]] bool names(const std::string& topic) const;

    // For messages; safe to print.
    [[nodiscard]] std::string label() const;
    // "durabilityctl VERB TOPIC", quoted for a shell.
    [[nodiscard]] std::string command(std::string_view verb) const;
    // The value of `topic:` in a rule.
    [[nodiscard]] std::string yaml() const;
    // keep-robot1.map.yaml, or keep-dds-NAME.yaml outside ROS 2. No two patterns share a file.
    [[nodiscard]] std::string file_name() const;

  private:
    explicit TopicSelector(std::string pattern) : pattern_(std::move(pattern)) {}

    std::string pattern_;
};

}  // namespace durability::ctl
