#include "durabilityctl/cli/command.hpp"

#include "durabilityctl/commands/options.hpp"
#include "durabilityctl/commands/restart.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/advice.hpp"
#include "base/text.hpp"
#include "durability/event.hpp"
#include "model/ros_names.hpp"

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace durability::ctl {
namespace {

namespace po = boost::program_options;
using Texts = std::vector<std::string>;

// The commands of a group are adjacent.
constexpr std::array all_commands{
    Command{"Monitoring",
            "status",
            "",
            "Show what is kept and what needs attention (the default).",
            0,
            0,
            "socket json watch check strict wide utc",
            run_status},
    Command{"Monitoring",
            "topics",
            "",
            "List the topics.",
            0,
            0,
            "socket state-dir json names domain wide",
            run_topics},
    Command{"Monitoring",
            "writers",
            "[TOPIC]",
            "List the publishers of the stored samples.",
            0,
            1,
            "socket state-dir json names domain wide",
            run_writers},
    Command{"Monitoring",
            "readers",
            "[TOPIC]",
            "List the late readers and what each was sent.",
            0,
            1,
            "socket json domain wide",
            run_readers},
    Command{"Monitoring",
            "top",
            "",
            "Show the busiest topics every second, until q is pressed.",
            0,
            0,
            "socket",
            run_top},
    Command{"Monitoring",
            "web",
            "",
            "Serve a read-only status page for a browser.",
            0,
            0,
            "socket listen show-protected",
            run_web},
    Command{"Monitoring",
            "metrics",
            "",
            "Print metrics for a monitoring system.",
            0,
            0,
            "socket format",
            run_metrics},
    Command{"Diagnostic",
            "explain",
            "TOPIC",
            "Say why each writer and reader is served or not.",
            1,
            1,
            "socket json domain",
            run_explain},
    Command{"Diagnostic",
            "show",
            "TOPIC",
            "Show the retention settings and where each comes from.",
            1,
            1,
            "socket state-dir json domain",
            run_show},
    Command{"Diagnostic",
            "events",
            "",
            "Print the latest events, or follow new ones.",
            0,
            0,
            "socket json follow since event topic utc",
            run_events},
    Command{"Diagnostic",
            "limits",
            "",
            "Show the use, peak and refusals of each limit.",
            0,
            0,
            "socket json domain wide",
            run_limits},
    Command{"Data",
            "echo",
            "TOPIC",
            "Print the stored messages like `ros2 topic echo`.",
            1,
            1,
            "socket state-dir json domain utc full-length version",
            run_echo},
    Command{"Data",
            "dump",
            "TOPIC",
            "Print the stored samples, one JSON object per line.",
            1,
            1,
            "socket state-dir payload domain writer instance related version",
            run_dump},
    Command{"Data",
            "instances",
            "TOPIC",
            "List the instances of a keyed topic.",
            1,
            1,
            "socket state-dir json names domain utc",
            run_instances},
    Command{"Data",
            "export",
            "[FILE]",
            "Write stored topics as an MCAP file, a bag or a Nav2 map.",
            0,
            1,
            "socket domain topic progress state-dir bag map mode force version",
            run_export},
    Command{"Data",
            "import",
            "PATH",
            "Store a Nav2 map, or the latched topics of a file or bag.",
            1,
            1,
            "socket domain topic progress state-dir at dry-run partial",
            run_import},
    Command{"Data",
            "play",
            "PATH",
            "Serve the latched topics of a file or bag in --domain N.",
            1,
            1,
            "socket domain topic progress at",
            run_play},
    Command{"Data",
            "wait",
            "TOPIC",
            "Wait until the topic has a value.",
            1,
            1,
            "socket domain timeout",
            run_wait},
    Command{"Data",
            "exec",
            "PROGRAM...",
            "Run a Cyclone DDS program, and wait for storage.",
            1,
            SIZE_MAX,
            "timeout",
            run_exec},
    Command{"Data",
            "sync",
            "[COUNT]",
            "Wait until the other members have caught up.",
            0,
            1,
            "socket domain timeout",
            run_sync},
    Command{"Data",
            "remove-member",
            "NAME",
            "Stop waiting for a daemon that is gone for good.",
            1,
            1,
            "socket config",
            run_remove_member},
    Command{"Version",
            "history",
            "TOPIC",
            "List the earlier states of a topic.",
            1,
            1,
            "socket state-dir json domain utc",
            run_history},
    Command{"Version",
            "rollback",
            "TOPIC [N]",
            "Make version N current, or else the last one.",
            1,
            2,
            "socket state-dir domain dry-run progress",
            run_rollback},
    Command{"Version",
            "pin",
            "TOPIC [N]",
            "Protect version N, or the current state, from deletion.",
            1,
            2,
            "socket state-dir json domain progress",
            run_pin},
    Command{"Version",
            "unpin",
            "TOPIC [N]",
            "End the protection of version N, or of all.",
            1,
            2,
            "socket state-dir json domain",
            run_unpin},
    Command{"Control",
            "setup",
            "",
            "Take domain, discovery and keystore from your ROS 2 shell.",
            0,
            0,
            "socket config dry-run yes restart",
            run_setup},
    Command{"Control",
            "keep",
            "TOPIC",
            "Make a latched topic survive its node and a reboot.",
            1,
            1,
            "socket after-crash until-reboot until-launch-ends flush hold each-node",
            run_keep},
    Command{"Control",
            "forget",
            "TOPIC",
            "Remove the rule that `keep` wrote.",
            1,
            1,
            "socket",
            run_forget},
    Command{"Control",
            "adopt",
            "TOPIC",
            "Serve samples that had another DDS Security protection.",
            1,
            1,
            "socket json domain",
            run_adopt},
    Command{"Control",
            "dismiss",
            "TOPIC",
            "Accept a topic's losses; they no longer need attention.",
            1,
            1,
            "socket json domain",
            run_dismiss},
    Command{"Control",
            "reload",
            "",
            "Reload the configuration; on any error nothing changes.",
            0,
            0,
            "socket json",
            run_reload},
    Command{"Control",
            "stop",
            "",
            "Stop the daemon, as SIGTERM does.",
            0,
            0,
            "socket goodbye",
            run_stop},
    Command{"Maintenance",
            "verify",
            "",
            "Check every file of the store; exit status 65 on damage.",
            0,
            0,
            "socket state-dir json domain progress",
            run_verify},
    Command{"Maintenance",
            "repair",
            "",
            "Recover samples from damaged files; stop the daemon first.",
            0,
            0,
            "socket state-dir json domain progress dry-run",
            run_repair},
    Command{"Maintenance",
            "purge",
            "TOPIC",
            "Delete samples: all, or by writer, instance or type.",
            1,
            1,
            "socket state-dir json domain writer instance old-types pinned dry-run yes",
            run_purge},
    Command{"Maintenance",
            "compact",
            "[TOPIC]",
            "Free the disk space of samples that are no longer kept.",
            0,
            1,
            "socket state-dir json domain progress",
            run_compact},
};

po::options_description described() {
    po::options_description options;
    auto add = options.add_options();
    for (const CommandOption& option : command_options()) {
        std::string names(option.name);
        if (option.letter != 0) names += {',', option.letter};
        if (option.value.empty()) {
            add(names.c_str(), "");
        } else if (option.is_repeatable) {
            add(names.c_str(), po::value<Texts>(), "");
        } else {
            add(names.c_str(), po::value<std::string>(), "");
        }
    }
    add("help,h", "")("program-version,V", "")("word", po::value<Texts>(), "");
    return options;
}

bool expects_value(const std::string& word) {
    return word.starts_with("--") &&
           std::ranges::any_of(command_options(), [&](const CommandOption& option) {
               return !option.value.empty() && option.name == word.substr(2);
           });
}

// All that follows the program of `exec` belongs to that program.
Texts with_program_set_apart(Texts words) {
    bool is_exec = false;
    for (auto word = words.begin(); word != words.end() && *word != "--"; ++word) {
        if (expects_value(*word) && word + 1 != words.end()) {
            ++word;
        } else if (!word->starts_with('-')) {
            if (is_exec) words.insert(word, "--");
            if (std::exchange(is_exec, true) || *word != "exec") break;
        }
    }
    return words;
}

// `--version` asks for the program's version, unless a command that takes it precedes or follows
// it, and it has a value.
Texts with_version_resolved(Texts words) {
    const auto end = std::ranges::find(words, "--");
    const auto takes_version = [](const std::string& word) {
        const Command* const command = find_command(word);
        return command != nullptr && command->takes("version");
    };
    const bool may_select = std::any_of(words.begin(), end, takes_version);
    for (auto word = words.begin(); word != end; ++word) {
        const bool has_value =
            word + 1 != end && !word[1].starts_with("--") && !takes_version(word[1]);
        if (*word == "--version" && !(may_select && has_value)) *word = "-V";
    }
    return words;
}

// One for each time that the option was given; that of a switch is empty.
Texts values_given(const CommandOption& option, const po::variables_map& map) {
    const auto found = map.find(std::string(option.name));
    if (found == map.end()) return {};
    if (option.value.empty()) return {""};
    return option.is_repeatable ? found->second.as<Texts>()
                                : Texts{found->second.as<std::string>()};
}

std::string help_line(const CommandOption& option) {
    return fmt::format(
        "  {:<21}{}\n", fmt::format("--{} {}", option.name, option.value), option.help);
}

tl::unexpected<Error> usage(std::string text) {
    return fail(Errc::invalid_argument, std::move(text));
}

Result<Arguments> unknown_command(const std::string& name) {
    std::array<std::string_view, all_commands.size()> names;
    std::transform(
        all_commands.begin(), all_commands.end(), names.begin(), [](const Command& command) {
            return command.name;
        });
    std::string text = fmt::format("unknown command '{}'", printable(name, 60));
    if (const auto near = closest_match(name, names))
        text += fmt::format("; did you mean '{}'?", *near);
    return usage(std::move(text));
}

// Options and words that the command does not take.
Status check(const Command& command, const Arguments& arguments, const po::variables_map& map) {
    for (const CommandOption& option : command_options()) {
        if (map.count(std::string(option.name)) > 0 && !command.takes(option.name))
            return usage(fmt::format("{} takes no --{}", command.name, option.name));
    }
    if (arguments.words.size() < command.min_words) {
        return usage(fmt::format("{} needs {}", command.name, command.words));
    }
    if (arguments.words.size() > command.max_words) {
        return usage(fmt::format("{} does not take the word '{}'",
                                 command.name,
                                 printable(arguments.words[command.max_words], 60)));
    }
    return check_combinations(arguments);
}

Result<Arguments> collect(const po::variables_map& map) {
    Arguments arguments;
    arguments.help = map.count("help") > 0;
    arguments.version = map.count("program-version") > 0;
    for (const CommandOption& option : command_options()) {
        for (const std::string& value : values_given(option, map)) {
            if (auto read = option.read(value, arguments); !read)
                return tl::unexpected(read.error());
        }
    }
    if (map.count("word") > 0) arguments.words = map["word"].as<Texts>();
    if (!arguments.words.empty() && arguments.words.front() == "help") {
        arguments.help = true;
        arguments.words.erase(arguments.words.begin());
    }
    if (!arguments.words.empty()) {
        arguments.command = arguments.words.front();
        arguments.words.erase(arguments.words.begin());
    }
    const bool about = arguments.help || arguments.version;
    if (arguments.command.empty() && about) return arguments;
    if (arguments.command.empty()) arguments.command = "status";
    const Command* command = find_command(arguments.command);
    if (command == nullptr) return unknown_command(arguments.command);
    if (about) return arguments;
    if (auto checked = check(*command, arguments, map); !checked)
        return tl::unexpected(checked.error());
    return arguments;
}

}  // namespace

bool Command::takes(std::string_view option) const {
    return fmt::format(" {} ", options).find(fmt::format(" {} ", option)) != std::string::npos;
}

std::span<const Command> commands() {
    return all_commands;
}

const Command* find_command(std::string_view name) {
    const auto found =
        std::find_if(all_commands.begin(), all_commands.end(), [name](const Command& command) {
            return command.name == name;
        });
    return found == all_commands.end() ? nullptr : &*found;
}

Outcome run_command(const Command& command, const Arguments& arguments) {
    warn_of_pending_restart(command, arguments);
    Outcome first = command.run(arguments);
    if (first || first.error().code != Errc::not_found || arguments.words.empty()) return first;
    if (command.words.find("TOPIC") == std::string_view::npos) return first;
    Arguments again = arguments;
    for (const std::string& topic : possible_topics(arguments.words.front())) {
        if (topic == arguments.words.front()) continue;
        again.words.front() = topic;
        Outcome other = command.run(again);
        if (other || other.error().code != Errc::not_found) return other;
    }
    // None of them is there: what was asked for is what is missing.
    return first;
}

Result<Arguments> parse_arguments(int argc, const char* const* argv) {
    try {
        using po::command_line_style::allow_guessing;
        using po::command_line_style::unix_style;
        po::positional_options_description words;
        words.add("word", -1);
        const po::options_description options = described();
        po::variables_map map;
        const Texts typed(argv + std::min(argc, 1), argv + argc);
        po::store(po::command_line_parser(with_version_resolved(with_program_set_apart(typed)))
                      .options(options)
                      .positional(words)
                      .style(unix_style & ~allow_guessing)
                      .run(),
                  map);
        return collect(map);
    } catch (const po::unknown_option& error) {
        return usage(
            fmt::format("{}; put -- before a topic name that begins with '-'", error.what()));
    } catch (const po::error& error) {
        return usage(error.what());
    }
}

std::string help_text() {
    std::string text =
        "Usage: durabilityctl [COMMAND] [options]\n\n"
        "Inspects and controls a running durabilityd, or maintains its store.\n";
    std::string_view group;
    for (const Command& command : all_commands) {
        if (command.group != group) text += fmt::format("\n{} commands:\n", command.group);
        group = command.group;
        text += fmt::format(
            "  {:<20}{}\n", fmt::format("{} {}", command.name, command.words), command.help);
    }
    text += "\nOptions ('durabilityctl COMMAND --help' lists those of one command):\n";
    for (const CommandOption& option : command_options())
        text += help_line(option);
    return text + (installation().uses_sudo ? "\nMost commands need sudo. " : "\n") +
           "Manual: durabilityctl(1).\n";
}

std::string help_text(const Command& command) {
    std::string text = fmt::format("Usage: durabilityctl {}{}{} [options]\n\n{}\n",
                                   command.name,
                                   command.words.empty() ? "" : " ",
                                   command.words,
                                   command.help);
    text += "\nOptions:\n";
    for (const CommandOption& option : command_options()) {
        if (command.takes(option.name)) text += help_line(option);
    }
    if (!command.takes("event")) return text;
    text += "\nEvents:\n";
    for (std::size_t i = 0; i < event_kind_count; ++i)
        text += fmt::format("  {}\n", name(static_cast<EventKind>(i)));
    return text;
}

}  // namespace durability::ctl
