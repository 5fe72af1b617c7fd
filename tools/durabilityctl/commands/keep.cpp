// durabilityctl keep TOPIC, forget TOPIC: rules for people who do not write YAML. Each has a file
// of its own among the rules of the daemon.
#include "durabilityctl/commands/keep_hints.hpp"
#include "durabilityctl/commands/keep_offline.hpp"
#include "durabilityctl/commands/keep_rule.hpp"
#include "durabilityctl/commands/keep_versions.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/topic_selector.hpp"
#include "durabilityctl/sources/source.hpp"
#include "durabilityctl/views/overview.hpp"

#include "base/advice.hpp"
#include "base/exact_pattern.hpp"
#include "base/quoting.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "model/group.hpp"
#include "model/ros_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <thread>
#include <tuple>

namespace durability::ctl {
namespace {

namespace fs = std::filesystem;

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

// The rows of the topics that `name` can mean, or all rows if it is empty.
Result<ServiceStatus> ask_topics(Arguments arguments, const std::string& name) {
    arguments.words.clear();
    auto reply =
        ask_daemon<ServiceStatus>(arguments, {.command = control::Command::topics, .topic = name});
    if (!reply) return tl::unexpected(reply.error());
    return std::move(reply->data);
}

Result<std::vector<RuleForTopic>> rules_for(const Arguments& arguments,
                                            const TopicSelector& topic) {
    control::Request request{control::Command::rules};
    request.topic = topic.pattern();
    auto reply = ask_daemon<control::TopicRules>(arguments, request);
    if (!reply) return tl::unexpected(reply.error());
    return std::move(reply->data.rules);
}

// Has the rules read again, and waits until the store has done what that means for the topic.
Status reload(const Arguments& arguments, const TopicSelector& topic) {
    const auto reply =
        ask_daemon<ReloadVerdict>(arguments, control::Request{control::Command::reload});
    if (!reply) return tl::unexpected(reply.error());
    for (const ReloadProblem& problem : reply->data.problems) {
        if (problem.is_error) print_error(problem.text);
    }
    if (!reply->data.accepted) {
        return fail(Errc::configuration,
                    "the configuration has an error; the previous rules stay in effect");
    }
    const auto& effects = reply->data.topics;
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
        const auto status = ask_topics(arguments, topic.only_topic());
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

fs::path rule_file(const ServiceStatus& status, const TopicSelector& topic) {
    return fs::path(status.rules_directory) / topic.file_name();
}

// Whether one `keep` has written the rules of both meanings. They then change and go together.
bool are_kept_together(const ServiceStatus& status, const Result<Meanings>& meanings) {
    return meanings && meanings->size() > 1 &&
           std::ranges::all_of(*meanings, [&](const TopicSelector& topic) {
               const std::string text = read_rule_file(rule_file(status, topic)).value_or("");
               return has_undo_note(text, meanings->front());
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

// A rule of the operator's that decides for one meaning does not stop the other.
Outcome for_each_meaning(const Arguments& arguments,
                         decltype(topics_to_keep)& select,
                         Outcome (&act)(const Arguments&, const KeepRule&)) {
    const auto status = ask_topics(arguments, arguments.words.front());
    if (!status) return tl::unexpected(status.error());
    if (status->rules_directory.empty())
        return fail(Errc::unsupported,
                    "this service reads no rule files; its program sets the rules");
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

// The rule in force for a row, as far as the row shows it.
RuleForTopic rule_of(const TopicStatus& row) {
    return {.where = row.rule,
            .storage = is_served(row) ? std::optional(row.storage) : std::nullopt,
            .crash_cover = row.crash_cover,
            .until_launch_ends = row.until_launch_ends};
}

std::string_view survival_text(const RuleForTopic& rule) {
    if (rule.until_launch_ends) return "survives its node, until the launch ends";
    if (rule.storage == StorageKind::disk)
        return rule.crash_cover ? "is still kept on disk, but served only after a crash"
                                : "is still kept on disk";
    return rule.crash_cover ? "survives only a crash of its node"
                            : "survives its node, until the next reboot";
}

// Why a topic is not where its rule wants it.
tl::unexpected<Error> held_up(const TopicStatus& row, StorageKind wanted, const KeepRule& rule) {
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
        format_advice("{0} is still {1}, and is being moved; '{ctl} status' shows when it is {2}",
                      topic,
                      place_text(row.storage),
                      place_text(wanted)));
}

// Whether the flush interval that was asked for is in force for one of the rows, if there are any.
Status check_flush(const Arguments& arguments,
                   const KeepRule& rule,
                   const std::vector<TopicStatus>& rows) {
    if (!arguments.flush) return {};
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

// A rule of the operator's, or default_contract, can limit what `keep` promises.
std::string cleanup_text(const std::vector<TopicStatus>& rows) {
    Duration delay = infinite_duration;
    for (const TopicStatus& row : rows)
        delay = std::min(delay, delay_after_writer(row.contract));
    if (delay == infinite_duration) return {};
    return fmt::format("; cleanup_delay removes a publisher's messages {} after its end",
                       format_duration(delay));
}

// What has become of a topic that is to be kept there.
Result<std::string> outcome_of(const Arguments& arguments, const KeepRule& rule) {
    const StorageKind wanted = storage_of(arguments);
    const auto rules = rules_for(arguments, rule.topic);
    if (!rules) return tl::unexpected(rules.error());
    const auto status = ask_topics(arguments, rule.topic.only_topic());
    if (!status) return tl::unexpected(status.error());
    const RuleForTopic general = general_rule(*rules);
    if (auto checked = check_as_asked(general, arguments, rule.topic); !checked)
        return tl::unexpected(checked.error());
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
    if (auto checked = check_flush(arguments, rule, rows); !checked)
        return tl::unexpected(checked.error());
    if (rows.empty()) {
        if (!rule.is_last) {
            return fmt::format(
                "{} will be kept as soon as a DDS writer offers TRANSIENT_LOCAL or more",
                rule.topic.label());
        }
        const auto all = ask_topics(arguments, "");
        if (!all) return tl::unexpected(all.error());
        return fmt::format(
            "{} will be kept as soon as a node publishes it as latched (transient local){}{}",
            rule.topic.label(),
            by,
            hints_for_absent_topic(arguments, *all, rule.topic, rule.typed));
    }
    const std::string_view in_store =
        lacks_disk ? "survives its node, but no reboot" : "survives its node and a reboot";
    return fmt::format("{} {}; {} kept now{}{}",
                       rule.topic.label(),
                       wanted == StorageKind::memory ? survival_text(general) : in_store,
                       counted(samples, "message"),
                       cleanup_text(rows),
                       by);
}

Outcome keep_topic(const Arguments& arguments, const KeepRule& rule) {
    const TopicSelector& topic = rule.topic;
    const fs::path& file = rule.file;
    // Rules that somebody has written since count, too.
    if (auto loaded = reload(arguments, topic); !loaded) return tl::unexpected(loaded.error());
    const auto rules = rules_for(arguments, topic);
    if (!rules) return tl::unexpected(rules.error());
    const RuleForTopic general = general_rule(*rules);
    const bool has_rule = is_operators_choice(general) && !rule.is_at(general.where);
    const auto before = read_rule_file(file);
    if (!has_rule) {
        const auto status = ask_topics(arguments, topic.only_topic());
        if (!status) return tl::unexpected(status.error());
        const auto used = without_unused_defaults(*rules, rows_of(*status, topic));
        if (auto written = write_rule_file(file, rule_text(topic, rule.typed, arguments, used));
            !written)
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

Outcome forget_topic(const Arguments& arguments, const KeepRule& rule) {
    const TopicSelector& topic = rule.topic;
    const fs::path& file = rule.file;
    const auto before = read_rule_file(file);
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
    const auto status = ask_topics(arguments, topic.only_topic());
    if (!status) return tl::unexpected(status.error());
    // What is there, else what will be.
    const RuleForTopic general = general_rule(*rules);
    RuleForTopic now = general;
    const std::vector<TopicStatus> rows = rows_of(*status, topic);
    const auto served = std::ranges::find_if(rows, is_served);
    // The rule for commands may decide, which only a row's type shows.
    const auto is_left_out = [&](const RuleForTopic& one) {
        return !one.storage && std::ranges::count(rows, one.where, &TopicStatus::rule) > 0;
    };
    if (served != rows.end()) {
        now = rule_of(*served);
    } else if (std::ranges::any_of(*rules, is_left_out)) {
        now = {};
    }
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
    if (edits_rules_offline(arguments)) return keep_offline(arguments);
    return for_each_meaning(arguments, topics_to_keep, keep_topic);
}

Outcome run_forget(const Arguments& arguments) {
    if (edits_rules_offline(arguments)) return forget_offline(arguments);
    return for_each_meaning(arguments, topics_to_forget, forget_topic);
}

}  // namespace durability::ctl
