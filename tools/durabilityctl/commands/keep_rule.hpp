// The rule file that `keep` writes for a topic, and whether the rules then do what was asked.
#pragma once

#include "durabilityctl/cli/command.hpp"
#include "durabilityctl/formats/topic_selector.hpp"

#include "model/shown_topic.hpp"
#include "model/status.hpp"

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace durability::ctl {

// One topic or pattern, or the plain DDS meaning of the operand followed by its ROS 2 meaning.
using Meanings = std::vector<TopicSelector>;

struct KeepRule {
    TopicSelector topic;
    std::filesystem::path file;
    TopicSelector typed;  // the first meaning of the operand
    bool is_last{true};   // of its meanings
    // Also true for a file of the same name in a later rule folder, which `file` replaces.
    [[nodiscard]] bool is_at(const std::string& where) const {
        return where.find("/" + file.filename().string() + ":") != std::string::npos;
    }
};

// The rule that decides for a topic whatever its type and partition.
[[nodiscard]] RuleForTopic general_rule(const std::vector<RuleForTopic>& rules);
// Leaves out the packaged rules for single types that decide for none of the topic's `rows`.
[[nodiscard]] std::vector<RuleForTopic> without_unused_defaults(std::vector<RuleForTopic> rules,
                                                                std::span<const TopicStatus> rows);
// Whether the operator wrote a rule for this topic alone, which `keep` must not override. Crash
// cover and the packaged exclusions are defaults, also where they have a topic's exact name.
[[nodiscard]] bool is_operators_choice(const RuleForTopic& rule);
[[nodiscard]] StorageKind storage_of(const Arguments& arguments);
// Whether the rule serves its topic for as long as the arguments ask.
[[nodiscard]] bool lasts_as_asked(const RuleForTopic& rule, const Arguments& arguments);
// Whether the text of a rule file says that `keep` has written it for `typed`.
[[nodiscard]] bool has_undo_note(std::string_view rule, const TopicSelector& typed);
// The rules that decide for the topic now, with another storage and duration. `typed` is the
// topic of the command, and `rules` is a result of without_unused_defaults().
[[nodiscard]] std::string rule_text(const TopicSelector& topic,
                                    const TopicSelector& typed,
                                    const Arguments& arguments,
                                    std::vector<RuleForTopic> rules);
[[nodiscard]] std::optional<std::string> read_rule_file(const std::filesystem::path& file);
[[nodiscard]] tl::unexpected<Error> not_permitted(const Error& error);
[[nodiscard]] Status write_rule_file(const std::filesystem::path& file, const std::string& text);
// Restores the file to `text`, or removes it.
void put_back(const std::filesystem::path& file, const std::optional<std::string>& text);
[[nodiscard]] Result<Meanings> possible_meanings(const std::string& operand);
[[nodiscard]] std::string_view place_text(StorageKind storage);
[[nodiscard]] tl::unexpected<Error> decided_by(const RuleForTopic& rule,
                                               const TopicSelector& topic);
// Error: configuration, if `general` lacks something that the arguments ask for.
[[nodiscard]] Status check_as_asked(const RuleForTopic& general,
                                    const Arguments& arguments,
                                    const TopicSelector& topic);

}  // namespace durability::ctl
