// durabilityctl keep TOPIC, forget TOPIC: rules for people who do not write YAML. Each has a file
// of its own among the rules of the daemon.
#include "durabilityctl/commands/keep_hints.hpp"
#include "durabilityctl/commands/keep_versions.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/topic_selector.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/exact_pattern.hpp"
#include "base/quoting.hpp"
#include "base/regular_file.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <iterator>
#include <optional>
#include <thread>
#include <tuple>

namespace durability::ctl {
namespace {

namespace fs = std::filesystem;

// The rule that decides for a topic whatever its type and partition.
RuleForTopic general_rule(const std::vector<RuleForTopic>& rules) {
    return rules.empty() || rules.back().is_partial ? RuleForTopic{} : rules.back();
}

bool is_packaged(const RuleForTopic& rule) {
    return rule.where.find("/zz-ros2.yaml:") != std::string::npos;
}

// Whether the operator wrote a rule for this topic alone, which `keep` must not override. Crash
// cover and the packaged exclusions are defaults, also where they have a topic's exact name.
bool is_operators_choice(const RuleForTopic& rule) {
    return rule.is_exact && !rule.crash_cover && !is_packaged(rule);
}

StorageKind storage_of(const Arguments& arguments) {
    return arguments.until_reboot || arguments.until_launch_ends ? StorageKind::memory
                                                                 : StorageKind::disk;
}

// Whether the rule serves its topic for as long as the arguments ask.
bool lasts_as_asked(const RuleForTopic& rule, const Arguments& arguments) {
    return arguments.until_launch_ends ? rule.until_launch_ends : !rule.crash_cover;
}

std::string undo_note(const TopicSelector& typed) {
    return fmt::format("`{}` removes it.", typed.command("forget"));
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
    if (arguments.until_launch_ends) command += " --until-launch-ends";
    if (arguments.flush) command += " --flush " + format_duration(*arguments.flush);
    if (arguments.each_node) command += " --each-node";
    if (arguments.hold) command += " --hold " + format_duration(*arguments.hold);
    return command;
}

// The rules that decide for the topic now, with another storage and duration. `typed` is the
// topic of the command.
std::string rule_text(const TopicSelector& topic,
                      const TopicSelector& typed,
                      const Arguments& arguments,
                      std::vector<RuleForTopic> rules) {
    const std::string command = keep_command(arguments);
    std::string text =
        fmt::format("# Made by `{}`; {}\ntopics:\n", typed.command(command), undo_note(typed));
    if (general_rule(rules).where.empty()) rules.emplace_back();
    for (const RuleForTopic& rule : rules) {
        // The packaged rules for single types only choose the readers, and a kept topic has all.
        if (rule.is_partial && is_packaged(rule) && !arguments.until_launch_ends) continue;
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
        if (!arguments.until_launch_ends) continue;
        text += "    until: launch_end\n";
        if (rule.crash_cover && rule.local_readers) text += "    readers: local\n";
    }
    return text;
}

std::optional<std::string> read(const fs::path& file) {
    constexpr std::size_t largest_rule_file = 1U << 20U;
    auto text = read_regular(file.string(), largest_rule_file);
    return text ? std::optional(*std::move(text)) : std::nullopt;
}

tl::unexpected<Error> not_permitted(const Error& error) {
    return fail(
        Errc::permission,
        error.text() + (error.sys_errno == EROFS
                            ? "; the file system has to be writable for this"
                            : "; the rules of the daemon belong to root: sudo durabilityctl ..."));
}

Status write(const fs::path& file, const std::string& text) {
    const Status written = replace_file_durably(file.string(), text);
    if (written || written.error().code != Errc::permission) return written;
    return not_permitted(written.error());
}

// As if nobody had written to it.
void put_back(const fs::path& file, const std::optional<std::string>& text) {
    std::error_code ignored;
    if (text) {
        std::ignore = write(file, *text);
    } else if (fs::remove(file, ignored)) {
        std::ignore = sync_parent(file.string());
    }
}

// Neither a stalled endpoint nor an earlier loss keeps a topic from moving to its storage.
bool is_store_trouble(TopicState state) {
    return is_trouble(state) && state != TopicState::stalled && state != TopicState::incomplete;
}

// After 5 s in one sync the store calls the topic degraded, but the sync may still succeed.
bool waits_for_sync(const TopicStatus& row) {
    return row.state == TopicState::degraded && row.reason.ends_with("the disk does not respond");
}

// What is there of the topic: a row for each type and partition.
std::vector<TopicStatus> rows_of(const ServiceStatus& status, const TopicSelector& topic) {
    std::vector<TopicStatus> rows;
    for (const DomainStatus& domain : status.domains) {
        for (const auto* topics : {&domain.topics, &domain.not_kept}) {
            std::ranges::copy_if(*topics, std::back_inserter(rows), [&](const TopicStatus& row) {
                return topic.matches(row.topic);
            });
        }
    }
    return rows;
}

// Also of other names than the one that was typed.
Result<ServiceStatus> all_topics(Arguments arguments) {
    arguments.words.clear();
    auto reply = ask_daemon(arguments, control::Request{control::Command::topics});
    if (!reply) return tl::unexpected(reply.error());
    return std::move(reply->status);
}

Result<std::vector<RuleForTopic>> rules_for(const Arguments& arguments,
                                            const TopicSelector& topic) {
    control::Request request{control::Command::rules};
    request.topic = topic.pattern();
    auto reply = ask_daemon(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    return std::move(reply->rules);
}

// Has the rules read again, and waits until the store has done what that means for the topic.
Status reload(const Arguments& arguments, const TopicSelector& topic) {
    const auto reply = ask_daemon(arguments, control::Request{control::Command::reload});
    if (!reply) return tl::unexpected(reply.error());
    for (const ReloadProblem& problem : reply->reload.problems) {
        if (problem.is_error) print_error(problem.text);
    }
    if (!reply->reload.accepted) {
        return fail(Errc::configuration,
                    "the configuration has an error; the previous rules stay in effect");
    }
    const auto& effects = reply->reload.topics;
    const bool is_opened = std::ranges::any_of(effects, [&](const TopicEffect& effect) {
        return topic.matches(effect.topic) && effect.kind != TopicEffect::Kind::not_served &&
               effect.kind != TopicEffect::Kind::contract;
    });
    const auto is_on_its_way = [&](const TopicStatus& row) {
        const auto moves = row.storage == StorageKind::memory ? TopicEffect::Kind::to_disk
                                                              : TopicEffect::Kind::to_memory;
        return row.state == TopicState::opening || waits_for_sync(row) ||
               (!is_store_trouble(row.state) &&
                std::ranges::any_of(effects, [&](const TopicEffect& effect) {
                    return effect.kind == moves && effect.topic == row.topic &&
                           effect.type == row.type;
                }));
    };
    constexpr int patience = 600;  // a slow disk takes its time for a large topic
    for (int i = 0; is_opened && i < patience; ++i) {
        const auto status = all_topics(arguments);
        if (!status) return tl::unexpected(status.error());
        const auto rows = rows_of(*status, topic);
        if (!rows.empty() && std::ranges::none_of(rows, is_on_its_way)) break;
        std::this_thread::sleep_for(std::chrono::milliseconds{50});
    }
    return {};
}

// The topics that the operand could name literally, the likeliest first. "map" is /map unless DDS
// has a topic of that name; "/map" is the ROS 2 topic even then.
std::vector<std::string> literal_readings(const std::string& operand) {
    std::vector<std::string> names = possible_topics(operand);
    if (operand.starts_with('/')) std::ranges::reverse(names);
    return names;
}

// The name of an existing topic is never read as a pattern.
std::optional<TopicSelector> existing_topic(const Arguments& arguments,
                                            const ServiceStatus& status) {
    const std::vector<std::string> names = literal_readings(arguments.words.front());
    for (const std::string& name : names) {
        if (auto topic = TopicSelector::exactly(name); !rows_of(status, topic).empty())
            return topic;
    }
    // A topic that has only readers or volatile writers has no row.
    for (const std::string& name : names) {
        control::Request request{control::Command::explain};
        request.topic = name;
        if (ask_daemon(arguments, request)) return TopicSelector::exactly(name);
    }
    return std::nullopt;
}

// One topic or pattern, or the plain DDS meaning of the operand followed by its ROS 2 meaning.
using Meanings = std::vector<TopicSelector>;

Result<Meanings> possible_meanings(const std::string& operand) {
    const auto parsed = TopicSelector::parse(operand);
    if (!parsed) return tl::unexpected(parsed.error());
    const auto plain = TopicSelector::as_plain_dds(operand);
    return plain ? Meanings{*plain, *parsed} : Meanings{*parsed};
}

fs::path rule_file(const ServiceStatus& status, const TopicSelector& topic) {
    return fs::path(status.rules_directory) / topic.file_name();
}

// Whether one `keep` has written the rules of both meanings. They then change and go together.
bool are_kept_together(const ServiceStatus& status, const Result<Meanings>& meanings) {
    return meanings && meanings->size() > 1 &&
           std::ranges::all_of(*meanings, [&](const TopicSelector& topic) {
               const std::string text = read(rule_file(status, topic)).value_or("");
               return text.find(undo_note(meanings->front())) != std::string::npos;
           });
}

Result<Meanings> topics_to_keep(const Arguments& arguments, const ServiceStatus& status) {
    auto meanings = possible_meanings(arguments.words.front());
    if (are_kept_together(status, meanings)) return meanings;
    if (const auto existing = existing_topic(arguments, status)) return Meanings{*existing};
    return meanings;
}

// Topics may have come or gone since `keep`, so the rule files decide what the operand meant.
Result<Meanings> topics_to_forget(const Arguments& arguments, const ServiceStatus& status) {
    auto meanings = possible_meanings(arguments.words.front());
    if (are_kept_together(status, meanings)) return meanings;
    const auto existing = existing_topic(arguments, status);
    std::vector<TopicSelector> candidates;
    if (existing) candidates.push_back(*existing);
    for (const std::string& name : literal_readings(arguments.words.front()))
        candidates.push_back(TopicSelector::exactly(name));
    if (meanings) candidates.insert(candidates.end(), meanings->begin(), meanings->end());
    for (const TopicSelector& topic : candidates) {
        std::error_code ignored;
        if (fs::exists(rule_file(status, topic), ignored)) return Meanings{topic};
    }
    if (existing) return Meanings{*existing};
    return meanings;
}

struct Rule {
    TopicSelector topic;
    fs::path file;
    TopicSelector typed;  // the first meaning of the operand
    bool is_last{true};   // of its meanings
    [[nodiscard]] bool is_at(const std::string& where) const {
        return where.starts_with(file.string() + ":");
    }
};

// A rule of the operator's that decides for one meaning does not stop the other.
Outcome for_each_meaning(const Arguments& arguments,
                         decltype(topics_to_keep)& select,
                         Outcome (&act)(const Arguments&, const Rule&)) {
    const auto status = all_topics(arguments);
    if (!status) return tl::unexpected(status.error());
    const auto topics = select(arguments, *status);
    if (!topics) return tl::unexpected(topics.error());
    if (std::error_code error; !fs::is_directory(status->rules_directory, error)) {
        return fail(
            Errc::io,
            fmt::format("the daemon reads rules from {}, and there is no such folder; create it",
                        status->rules_directory));
    }
    Outcome result = 0;
    for (const TopicSelector& topic : *topics) {
        const Outcome outcome =
            act(arguments,
                {topic, rule_file(*status, topic), topics->front(), &topic == &topics->back()});
        if (result) result = outcome;
        if (!outcome && outcome.error().code != Errc::configuration) break;
    }
    return result;
}

bool is_served(const TopicStatus& row) {
    return row.state != TopicState::stored && row.state != TopicState::not_kept;
}

std::string_view place(StorageKind storage) {
    return storage == StorageKind::disk ? "on disk" : "in memory";
}

// The rule in force for a row, as far as the row shows it.
RuleForTopic rule_of(const TopicStatus& row) {
    return {.where = row.rule,
            .storage = is_served(row) ? std::optional(row.storage) : std::nullopt,
            .crash_cover = row.crash_cover,
            .until_launch_ends = row.until_launch_ends};
}

std::string effect_of(const RuleForTopic& rule) {
    if (!rule.storage) return "does not keep it";
    if (rule.until_launch_ends) return "serves it only while its launch runs";
    if (rule.crash_cover) return "serves it only after a crash";
    return fmt::format("keeps it {}", place(*rule.storage));
}

std::string_view survival_text(const RuleForTopic& rule) {
    if (rule.until_launch_ends) return "survives its node, until the launch ends";
    if (rule.storage == StorageKind::disk)
        return rule.crash_cover ? "is still kept on disk, but served only after a crash"
                                : "is still kept on disk";
    return rule.crash_cover ? "survives only a crash of its node"
                            : "survives its node, until the next reboot";
}

tl::unexpected<Error> decided_by(const RuleForTopic& rule, const TopicSelector& topic) {
    return fail(Errc::configuration,
                fmt::format("the rule at {} decides for {}, and {}; change that rule, then run "
                            "'sudo durabilityctl reload'",
                            rule.where,
                            topic.label(),
                            effect_of(rule)));
}

// Why a topic is not where its rule wants it.
tl::unexpected<Error> held_up(const TopicStatus& row, StorageKind wanted, const Rule& rule) {
    const std::string topic = people_name(row.topic);
    if (!row.cure.empty())
        return fail(Errc::io, fmt::format("{}: {}; {}", topic, row.reason, row.cure));
    // To memory a topic goes only by a rule with its exact name.
    if (wanted == StorageKind::memory && !rule.topic.names(row.topic)) {
        return fail(Errc::io,
                    fmt::format("{} stays on disk; to move it: {}",
                                topic,
                                TopicSelector::exactly(row.topic).command("keep --until-reboot")));
    }
    return fail(
        Errc::io,
        fmt::format(
            "{} is still {}, and is being moved; 'sudo durabilityctl status' shows when it is {}",
            topic,
            place(row.storage),
            place(wanted)));
}

tl::unexpected<Error> lacks_option(const RuleForTopic& rule,
                                   const TopicSelector& topic,
                                   std::string_view option) {
    return fail(Errc::configuration,
                fmt::format("the rule at {} decides for {}; write {} there, then run "
                            "'sudo durabilityctl reload'",
                            rule.where,
                            topic.label(),
                            option));
}

// Whether the flush interval that was asked for is in force for one of the rows, if there are any.
Status check_flush(const Arguments& arguments,
                   const Rule& rule,
                   const RuleForTopic& general,
                   const std::vector<TopicStatus>& rows) {
    if (!arguments.flush) return {};
    if (general.flush != *arguments.flush)
        return lacks_option(general, rule.topic, "flush: " + format_duration(*arguments.flush));
    const auto keeps_all = [](const TopicStatus& row) {
        return row.contract.history == ContractHistory::keep_all;
    };
    if (arguments.flush->count() == 0 || rows.empty() || !std::ranges::all_of(rows, keeps_all))
        return {};
    return fail(Errc::configuration,
                fmt::format("{} is KEEP_ALL, and --flush applies only to KEEP_LAST topics",
                            rule.topic.label()));
}

std::string flush_text(const RuleForTopic& rule) {
    if (rule.flush.count() == 0 || rule.storage != StorageKind::disk) return {};
    return fmt::format("; a power cut loses at most its last {}", format_duration(rule.flush));
}

std::string parts_text(const RuleForTopic& rule) {
    return rule.each_node ? "; each node has its own part" : "";
}

std::string hold_text(const Arguments& arguments) {
    if (!arguments.hold) return {};
    if (*arguments.hold == Duration{}) return "; subscribers do not wait for a publisher";
    return fmt::format("; the first subscriber waits up to {} for a publisher",
                       format_duration(*arguments.hold));
}

// What has become of a topic that is to be kept there.
Result<std::string> outcome_of(const Arguments& arguments, const Rule& rule) {
    const StorageKind wanted = storage_of(arguments);
    const auto rules = rules_for(arguments, rule.topic);
    if (!rules) return tl::unexpected(rules.error());
    const auto status = all_topics(arguments);
    if (!status) return tl::unexpected(status.error());
    const RuleForTopic general = general_rule(*rules);
    if (general.storage != wanted || !lasts_as_asked(general, arguments))
        return decided_by(general, rule.topic);
    if (arguments.each_node && !general.each_node)
        return lacks_option(general, rule.topic, "each_node: true");
    if (arguments.hold && general.hold && general.hold != arguments.hold)
        return lacks_option(general, rule.topic, "hold: " + format_duration(*arguments.hold));
    const bool lacks_disk = wanted == StorageKind::disk && has_store_in_memory(*status);
    std::string by =
        parts_text(general) + hold_text(arguments) + (lacks_disk ? "" : flush_text(general));
    if (!rule.is_at(general.where)) by += fmt::format("; the rule at {} says so", general.where);
    if (lacks_disk) {
        const Concern concern = store_in_memory_concern(*status);
        by += fmt::format("\nWarning: {}\nTo do: {}", concern.text, concern.cure);
    }
    const auto is_ruled = [&](const TopicStatus& row) {
        return row.rule == general.where || rule.is_at(row.rule);
    };
    std::vector<TopicStatus> rows = rows_of(*status, rule.topic);
    // What a pattern names may have a rule of its own.
    std::erase_if(rows, [&](const TopicStatus& row) {
        return !rule.topic.names(row.topic) && !is_ruled(row);
    });
    std::uint64_t samples = 0;
    const TopicStatus* other = nullptr;  // of a type that has a rule of its own
    bool is_kept = rows.empty();
    for (const TopicStatus& row : rows) {
        const bool is_held_up = is_store_trouble(row.state) && row.state != TopicState::damaged;
        const bool is_requested = is_ruled(row) || lasts_as_asked(rule_of(row), arguments);
        if (is_served(row) && is_requested && row.storage == wanted && !is_held_up) {
            samples += row.retained_samples;
            is_kept = true;
        } else if (is_ruled(row)) {
            return held_up(row, wanted, rule);
        } else {
            other = &row;
        }
    }
    if (!is_kept) return decided_by(rule_of(*other), rule.topic);
    if (auto checked = check_flush(arguments, rule, general, rows); !checked)
        return tl::unexpected(checked.error());
    if (rows.empty()) {
        if (!rule.is_last) {
            return fmt::format(
                "{} will be kept as soon as a DDS writer offers TRANSIENT_LOCAL or more",
                rule.topic.label());
        }
        return fmt::format(
            "{} will be kept as soon as a node publishes it as latched (transient local){}{}",
            rule.topic.label(),
            by,
            hints_for_absent_topic(arguments, *status, rule.topic, rule.typed));
    }
    const std::string_view in_store =
        lacks_disk ? "survives its node, but no reboot" : "survives its node and a reboot";
    return fmt::format("{} {}; {} kept now{}",
                       rule.topic.label(),
                       wanted == StorageKind::memory ? survival_text(general) : in_store,
                       counted(samples, "message"),
                       by);
}

Outcome keep_topic(const Arguments& arguments, const Rule& rule) {
    const TopicSelector& topic = rule.topic;
    const fs::path& file = rule.file;
    // Rules that somebody has written since count, too.
    if (auto loaded = reload(arguments, topic); !loaded) return tl::unexpected(loaded.error());
    const auto rules = rules_for(arguments, topic);
    if (!rules) return tl::unexpected(rules.error());
    const RuleForTopic general = general_rule(*rules);
    const bool has_rule = is_operators_choice(general) && !rule.is_at(general.where);
    const auto before = read(file);
    if (!has_rule) {
        if (auto written = write(file, rule_text(topic, rule.typed, arguments, *rules)); !written)
            return tl::unexpected(written.error());
        if (auto loaded = reload(arguments, topic); !loaded) {
            put_back(file, before);
            return tl::unexpected(loaded.error());
        }
    }
    const auto outcome = outcome_of(arguments, rule);
    if (outcome) {
        print_text(*outcome + "\n");
        if (storage_of(arguments) != StorageKind::disk) return 0;
        const auto versions = await_versions(arguments, topic);
        if (!versions) return tl::unexpected(versions.error());
        print_text(*versions);
        return 0;
    }
    // The rule does nothing.
    if (!has_rule && outcome.error().code == Errc::configuration) {
        put_back(file, before);
        std::ignore = reload(arguments, topic);
    }
    return tl::unexpected(outcome.error());
}

Outcome forget_topic(const Arguments& arguments, const Rule& rule) {
    const TopicSelector& topic = rule.topic;
    const fs::path& file = rule.file;
    const auto before = read(file);
    std::error_code error;
    const bool was_there = fs::remove(file, error);
    if (error) {
        return not_permitted({Errc::permission, error.value(), "remove " + file.string()});
    }
    if (was_there) {
        const Status removed = sync_parent(file.string());
        if (auto loaded = removed ? reload(arguments, topic) : removed; !loaded) {
            put_back(file, before);
            return tl::unexpected(loaded.error());
        }
    }
    const auto rules = rules_for(arguments, topic);
    if (!rules) return tl::unexpected(rules.error());
    const auto status = all_topics(arguments);
    if (!status) return tl::unexpected(status.error());
    // What is there, else what will be.
    const RuleForTopic general = general_rule(*rules);
    RuleForTopic now = general;
    const std::vector<TopicStatus> rows = rows_of(*status, topic);
    if (const auto served = std::ranges::find_if(rows, is_served); served != rows.end())
        now = rule_of(*served);
    std::string by = now.where.empty() ? "its publisher asks for that"
                                       : fmt::format("the rule at {} says so", now.where);
    if (now.where == general.where && now.storage == StorageKind::disk &&
        general.storage == StorageKind::memory) {
        by = fmt::format("it was on disk before; to move it to memory: {}",
                         topic.command("keep --until-reboot"));
    }
    const std::string text = !now.storage
                                 ? fmt::format("{} is not kept", topic.label())
                                 : fmt::format("{} {}: {}", topic.label(), survival_text(now), by);
    if (!was_there) {
        return fail(
            Errc::not_found,
            fmt::format("there is no rule that {} made; {}", cited(topic.command("keep")), text));
    }
    print_text(text + "\n");
    return 0;
}

}  // namespace

Outcome run_keep(const Arguments& arguments) {
    return for_each_meaning(arguments, topics_to_keep, keep_topic);
}

Outcome run_forget(const Arguments& arguments) {
    return for_each_meaning(arguments, topics_to_forget, forget_topic);
}

}  // namespace durability::ctl
