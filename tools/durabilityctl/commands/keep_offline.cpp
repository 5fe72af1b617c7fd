#include "durabilityctl/commands/keep_offline.hpp"

#include "durabilityctl/commands/keep_rule.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/quoting.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "config/installed_sources.hpp"
#include "config/rule_lookup.hpp"

#include <fmt/format.h>

namespace durability::ctl {
namespace {

Result<std::vector<RuleForTopic>> installed_rules_for(const TopicSelector& topic) {
    const auto loaded = config::load(config::installed_sources());
    if (loaded) return config::rules_for(loaded->config, topic.pattern());
    return fail(Errc::configuration,
                "the configuration is invalid:\n" + config::to_text(loaded.error()));
}

std::filesystem::path installed_rule_file(const TopicSelector& topic) {
    return std::filesystem::path(config::installed_sources().conf_d) / topic.file_name();
}

Status confirm_installed_rule(const Arguments& arguments, const TopicSelector& topic) {
    const auto rules = installed_rules_for(topic);
    if (!rules) return tl::unexpected(rules.error());
    const RuleForTopic general = general_rule(*rules);
    if (auto checked = check_as_asked(general, arguments, topic); !checked) return checked;
    print_text(fmt::format(
        "No daemon is running. {} will be kept {} from its next start, by the rule at {}\n",
        topic.label(),
        place_text(storage_of(arguments)),
        printable(general.where, 4'096)));
    return {};
}

Status install_rule(const Arguments& arguments, const KeepRule& rule) {
    const auto rules = installed_rules_for(rule.topic);
    if (!rules) return tl::unexpected(rules.error());
    const RuleForTopic general = general_rule(*rules);
    if (is_operators_choice(general) && !rule.is_at(general.where))
        return confirm_installed_rule(arguments, rule.topic);
    const auto before = read_rule_file(rule.file);
    Status result = write_rule_file(
        rule.file,
        rule_text(rule.topic, rule.typed, arguments, without_unused_defaults(*rules, {})));
    if (!result) return result;
    result = confirm_installed_rule(arguments, rule.topic);
    if (!result) put_back(rule.file, before);
    return result;
}

}  // namespace

bool edits_rules_offline(const Arguments& arguments) {
    if (!arguments.socket.empty() || !control::has_no_listener(socket_path(arguments)))
        return false;
    const config::Sources sources = config::installed_sources();
    std::error_code ignored;
    // The folder of an ordinary user does not exist before the daemon's first start.
    return !sources.more_rules.empty() || std::filesystem::is_directory(sources.conf_d, ignored);
}

Outcome keep_offline(const Arguments& arguments) {
    const auto topics = possible_meanings(arguments.words.front());
    if (!topics) return tl::unexpected(topics.error());
    std::error_code ignored;  // writing the rule reports it
    std::filesystem::create_directories(config::installed_sources().conf_d, ignored);
    Status result;
    for (const TopicSelector& topic : *topics) {
        const Status installed =
            install_rule(arguments, {topic, installed_rule_file(topic), topics->front()});
        if (result) result = installed;
    }
    return result.map([] { return 0; });
}

Outcome forget_offline(const Arguments& arguments) {
    const auto topics = possible_meanings(arguments.words.front());
    if (!topics) return tl::unexpected(topics.error());
    bool has_removed = false;
    for (const TopicSelector& topic : *topics) {
        const std::string file = installed_rule_file(topic);
        // The rule of the second meaning goes too only if one `keep` has written both.
        if (has_removed && !has_undo_note(read_rule_file(file).value_or(""), topics->front()))
            break;
        std::error_code error;
        const bool was_there = std::filesystem::remove(file, error);
        if (error) return not_permitted({Errc::permission, error.value(), "remove " + file});
        if (!was_there) continue;
        if (auto synced = sync_parent(file); !synced) return tl::unexpected(synced.error());
        print_text(
            fmt::format("No daemon is running. The rule for {} is removed\n", topic.label()));
        has_removed = true;
    }
    if (has_removed) return 0;
    return fail(
        Errc::not_found,
        fmt::format("there is no rule that {} made", cited(topics->front().command("keep"))));
}

}  // namespace durability::ctl
