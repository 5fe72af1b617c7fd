#include "durabilityctl/commands/keep_rule.hpp"

#include "base/advice.hpp"
#include "base/regular_file.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <tuple>

namespace durability::ctl {
namespace {

bool is_packaged(const RuleForTopic& rule) {
    return rule.where.find("/zz-ros2.yaml:") != std::string::npos;
}

bool asks_for_cover(const Arguments& arguments) {
    return arguments.after_crash || arguments.until_launch_ends;
}

// Whether the rule is one of the packaged ones for descriptions.
bool covers_description(const RuleForTopic& rule) {
    return is_packaged(rule) && rule.storage && !rule.local_readers;
}

// RuleForTopic::options with another hold.
std::string with_hold(std::string options, Duration hold) {
    if (const std::size_t at = ("\n" + options).find("\n    hold: "); at != std::string::npos)
        options.erase(at, options.find('\n', at) + 1 - at);
    return options + fmt::format("    hold: {}\n", format_duration(hold));
}

// The command without its topic.
std::string keep_command(const Arguments& arguments) {
    std::string command = arguments.until_reboot ? "keep --until-reboot" : "keep";
    if (arguments.after_crash) command += " --after-crash";
    if (arguments.until_launch_ends) command += " --until-launch-ends";
    if (arguments.flush) command += " --flush " + format_duration(*arguments.flush);
    if (arguments.each_node) command += " --each-node";
    if (arguments.hold) command += " --hold " + format_duration(*arguments.hold);
    return command;
}

std::string effect_of(const RuleForTopic& rule) {
    if (!rule.storage) return "does not keep it";
    if (rule.until_launch_ends) return "serves it only while its launch runs";
    if (rule.crash_cover) return "serves it only after a crash";
    return fmt::format("keeps it {}", place_text(*rule.storage));
}

tl::unexpected<Error> lacks_option(const RuleForTopic& rule,
                                   const TopicSelector& topic,
                                   std::string_view option) {
    return fail(
        Errc::configuration,
        format_advice("the rule at {0} decides for {1}; write {2} there, then run '{ctl} reload'",
                      rule.where,
                      topic.label(),
                      option));
}

std::string undo_note(const TopicSelector& typed) {
    return fmt::format("`{}` removes it.", typed.command("forget"));
}

// The lines that give a topic crash cover in place of `rule`.
std::string cover_options(const RuleForTopic& rule,
                          const Arguments& arguments,
                          bool is_description) {
    const bool is_default = rule.where.empty() || is_packaged(rule);
    std::string text =
        is_default && is_description ? "    after: possible_crash\n" : "    after: crash\n";
    if (arguments.until_launch_ends) text = "    until: launch_end\n";
    // The daemon cannot see a newer value on another host, and only a description stays true.
    if (is_default ? !is_description : rule.crash_cover && rule.local_readers)
        text += "    readers: local\n";
    return text;
}

}  // namespace

RuleForTopic general_rule(const std::vector<RuleForTopic>& rules) {
    return rules.empty() || rules.back().is_partial ? RuleForTopic{} : rules.back();
}

std::vector<RuleForTopic> without_unused_defaults(std::vector<RuleForTopic> rules,
                                                  std::span<const TopicStatus> rows) {
    std::erase_if(rules, [&](const RuleForTopic& rule) {
        return rule.is_partial && is_packaged(rule) &&
               std::ranges::count(rows, rule.where, &TopicStatus::rule) == 0;
    });
    return rules;
}

bool is_operators_choice(const RuleForTopic& rule) {
    return rule.is_exact && !rule.crash_cover && !is_packaged(rule);
}

StorageKind storage_of(const Arguments& arguments) {
    return arguments.until_reboot || asks_for_cover(arguments) ? StorageKind::memory
                                                               : StorageKind::disk;
}

bool lasts_as_asked(const RuleForTopic& rule, const Arguments& arguments) {
    return rule.crash_cover == asks_for_cover(arguments) &&
           rule.until_launch_ends == arguments.until_launch_ends;
}

bool has_undo_note(std::string_view rule, const TopicSelector& typed) {
    // How the note names the program depends on the installation that wrote it.
    const std::string note = undo_note(typed);
    return rule.find(note.substr(note.find(" forget "))) != std::string_view::npos;
}

std::string rule_text(const TopicSelector& topic,
                      const TopicSelector& typed,
                      const Arguments& arguments,
                      std::vector<RuleForTopic> rules) {
    const std::string command = keep_command(arguments);
    std::string text =
        fmt::format("# Made by `{}`; {}\ntopics:\n", typed.command(command), undo_note(typed));
    // The packaged rules for single types only choose the readers.
    const bool is_description = std::ranges::any_of(rules, covers_description);
    std::erase_if(rules, [](const auto& rule) { return rule.is_partial && is_packaged(rule); });
    if (general_rule(rules).where.empty()) rules.emplace_back();
    for (const RuleForTopic& rule : rules) {
        text += fmt::format(
            "  - topic: {}\n"
            "    serve: transient_local\n"
            "    storage: {}\n"
            "{}",
            topic.yaml(),
            name(storage_of(arguments)),
            arguments.hold ? with_hold(rule.options, *arguments.hold) : rule.options);
        const std::chrono::nanoseconds flush = arguments.flush.value_or(rule.flush);
        if (flush.count() > 0 && storage_of(arguments) == StorageKind::disk)
            text += fmt::format("    flush: {}\n", format_duration(flush));
        if (arguments.each_node || rule.each_node) text += "    each_node: true\n";
        if (asks_for_cover(arguments)) text += cover_options(rule, arguments, is_description);
    }
    return text;
}

std::optional<std::string> read_rule_file(const std::filesystem::path& file) {
    constexpr std::size_t largest_rule_file = 1U << 20U;
    auto text = read_whole_file(file.string(), largest_rule_file);
    return text ? std::optional(*std::move(text)) : std::nullopt;
}

tl::unexpected<Error> not_permitted(const Error& error) {
    std::string text = error.text();
    if (error.sys_errno != EROFS) {
        text += format_advice(
            "; the rules of the daemon belong to root, so run this command {as_root}");
    } else {
        text += "; the file system has to be writable for this";
        if (installation().has_unit) text += ", see the example durabilityd-data.service";
    }
    return fail(Errc::permission, std::move(text));
}

Status write_rule_file(const std::filesystem::path& file, const std::string& text) {
    Status written = replace_file_durably(file.string(), text);
    if (written || written.error().code != Errc::permission) return written;
    return not_permitted(written.error());
}

void put_back(const std::filesystem::path& file, const std::optional<std::string>& text) {
    std::error_code ignored;
    if (text) {
        std::ignore = write_rule_file(file, *text);
    } else if (std::filesystem::remove(file, ignored)) {
        std::ignore = sync_parent(file.string());
    }
}

Result<Meanings> possible_meanings(const std::string& operand) {
    const auto parsed = TopicSelector::parse(operand);
    if (!parsed) return tl::unexpected(parsed.error());
    const auto plain = TopicSelector::as_plain_dds(operand);
    return plain ? Meanings{*plain, *parsed} : Meanings{*parsed};
}

std::string_view place_text(StorageKind storage) {
    return storage == StorageKind::disk ? "on disk" : "in memory";
}

tl::unexpected<Error> decided_by(const RuleForTopic& rule, const TopicSelector& topic) {
    return fail(
        Errc::configuration,
        format_advice(
            "the rule at {0} decides for {1}, and {2}; change that rule, then run '{ctl} reload'",
            rule.where,
            topic.label(),
            effect_of(rule)));
}

Status check_as_asked(const RuleForTopic& general,
                      const Arguments& arguments,
                      const TopicSelector& topic) {
    if (general.storage != storage_of(arguments) || !lasts_as_asked(general, arguments))
        return decided_by(general, topic);
    if (arguments.each_node && !general.each_node)
        return lacks_option(general, topic, "each_node: true");
    if (arguments.hold && general.hold != *arguments.hold)
        return lacks_option(general, topic, "hold: " + format_duration(*arguments.hold));
    if (arguments.flush && general.flush != *arguments.flush)
        return lacks_option(general, topic, "flush: " + format_duration(*arguments.flush));
    return {};
}

}  // namespace durability::ctl
