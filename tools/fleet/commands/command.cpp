#include "fleet/commands/command.hpp"

#include "fleet/protocol/head.hpp"

#include "base/text.hpp"
#include "config/default_file.hpp"
#include "config/installed_sources.hpp"
#include "config/loader.hpp"
#include "durability/version.hpp"

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <random>

namespace durability::fleet {
namespace {

namespace po = boost::program_options;

struct Command {
    std::string_view name;
    // Operands in capitals, options in brackets. The parser reads this.
    std::string_view synopsis;
    std::string_view summary;
    std::size_t least_operands;
    std::size_t most_operands;
    // One of the two is null.
    Status (*run)(const Arguments&, const Settings&);
    Status (*run_unconfigured)(const Arguments&){nullptr};
};

constexpr std::size_t any_number = SIZE_MAX;
constexpr std::array commands{
    Command{"init",
            "SERVER... [--site-topics LIST] [--robot-topics LIST] [--force]",
            "Makes the authority, configures the server here, and writes site.bundle.",
            1,
            any_number,
            nullptr,
            init_site},
    Command{"enroll",
            "NAME...",
            "Gives robots their rights on the server, and writes NAME.bundle for each.",
            1,
            any_number,
            nullptr,
            enroll_members},
    Command{"revoke",
            "NAME... [--check] [--force]",
            "Locks out all present bundles of these members, and keeps their backups.",
            1,
            any_number,
            nullptr,
            revoke_members},
    Command{"join",
            "BUNDLE [--force]",
            "Makes this computer the bundle's member, and waits for its first exchange.",
            1,
            1,
            nullptr,
            join_fleet},
    Command{"setup",
            "[--replicas N] [--max-bytes SIZE] [--force]",
            "Makes or changes the stream. Run it at the site.",
            0,
            0,
            set_up_stream},
    Command{"status",
            "[--json] [--check]",
            "Shows each member's last contact, topics and problems.",
            0,
            0,
            show_status},
    Command{"history",
            "[NAME] [TOPIC] [--json]",
            "Lists the versions that the server keeps.",
            0,
            2,
            show_history},
    Command{"rollback",
            "[NAME] TOPIC [N] [--version N] [--socket PATH]",
            "Makes version N current, or else the last one. Run it on the topic's owner.",
            1,
            3,
            roll_back},
    Command{"export",
            "NAME FILE [--version N] [--former] [--force]",
            "Writes a member's state as an MCAP file.",
            2,
            2,
            export_member},
    Command{"adopt",
            "[--state-dir DIR]",
            "Makes this computer the owner of its name, after NameInUse.",
            0,
            0,
            adopt_name},
    Command{"forget",
            "NAME [--former] [--pinned] [--yes]",
            "Removes a member, or only its versions, from the stream.",
            1,
            1,
            forget_member},
    Command{"check",
            "",
            "Checks the configuration and its files, and prints it with its defaults.",
            0,
            0,
            check_settings},
    Command{"server-config",
            "ROBOT...",
            "Prints a configuration for nats-server, with TLS and the robots' rights.",
            1,
            any_number,
            nullptr,
            print_server_config},
    Command{"run",
            "[--socket PATH] [--state-dir DIR]",
            "Sends, restores and receives topics until it is stopped.",
            0,
            0,
            run_link}};
constexpr std::array<std::string_view, 7> options_with_value{
    "config", "socket", "state-dir", "replicas", "max-bytes", "site-topics", "robot-topics"};
// --version has a value after a command, and is a flag without one.
constexpr std::array<std::string_view, 8> flags{
    "json", "former", "pinned", "force", "check", "yes", "help", "version"};

std::string usage_of(const Command& command) {
    return fmt::format("durability-fleet {}{}{}",
                       command.name,
                       command.synopsis.empty() ? "" : " ",
                       command.synopsis);
}

std::string help_text() {
    std::string text = "Copies the state of durabilityd to and from a NATS JetStream server.\n\n";
    for (const Command& command : commands)
        text += fmt::format("  {}\n      {}\n", usage_of(command), command.summary);
    return text + fmt::format(
                      "\n  --config FILE  instead of {}\n  --help, --version\n\nSee "
                      "durability-fleet(8).\n",
                      default_settings_file());
}

tl::unexpected<Error> usage_error(std::string text) {
    return fail(Errc::invalid_argument, std::move(text) + "\nTry 'durability-fleet --help'.");
}

std::string suggestion(std::string_view word,
                       std::span<const std::string_view> known,
                       std::string_view dashes) {
    const auto near = closest_match(word, known);
    return near ? fmt::format("; did you mean {}{}?", dashes, *near) : "";
}

po::options_description described_options() {
    po::options_description options;
    for (const std::string_view name : options_with_value)
        options.add_options()(std::string(name).c_str(), po::value<std::string>(), "");
    for (const std::string_view name : flags) {
        if (name != "version")
            options.add_options()(name == "help" ? "help,h" : std::string(name).c_str(), "");
    }
    options.add_options()("version", po::value<std::string>()->implicit_value(""), "");
    return options;
}

tl::unexpected<Error> unknown_option(const std::string& word) {
    std::vector<std::string_view> known(flags.begin(), flags.end());
    known.insert(known.end(), options_with_value.begin(), options_with_value.end());
    std::string name = word.substr(0, word.find('='));
    name.erase(0, name.find_first_not_of('-'));
    return usage_error(
        fmt::format("unknown option {}{}", quote_if_needed(word), suggestion(name, known, "--")));
}

Result<Arguments> split_words(const std::vector<std::string>& words) {
    // An abbreviation would change its meaning when an option is added.
    constexpr int style =
        po::command_line_style::default_style & ~po::command_line_style::allow_guessing;
    const po::options_description options = described_options();
    std::vector<po::option> parsed;
    try {
        parsed = po::command_line_parser(words).options(options).style(style).run().options;
    } catch (const po::unknown_option& error) {
        return unknown_option(error.get_option_name());
    } catch (const po::error& error) {
        return usage_error(printable(error.what()));
    }
    Arguments arguments;
    for (const po::option& option : parsed) {
        const std::string value = option.value.empty() ? "" : option.value.front();
        if (option.position_key >= 0) {
            arguments.operands.push_back(value);
        } else if (value.empty() && std::ranges::count(flags, option.string_key) == 0) {
            return usage_error(fmt::format("--{} needs a value", option.string_key));
        } else if (option.string_key.ends_with("-topics") && arguments.has(option.string_key)) {
            arguments.options[option.string_key] += ',' + value;
        } else {
            arguments.options[option.string_key] = value;
        }
    }
    return arguments;
}

// Takes the command's name from the operands.
Result<const Command*> take_command(Arguments& arguments) {
    if (arguments.operands.empty()) return usage_error("a command is missing");
    const std::string name = arguments.operands.front();
    arguments.operands.erase(arguments.operands.begin());
    const auto* command = std::ranges::find(commands, name, &Command::name);
    if (command == commands.end()) {
        std::array<std::string_view, commands.size()> known;
        std::ranges::transform(commands, known.begin(), &Command::name);
        return usage_error(fmt::format(
            "unknown command {}{}", quote_if_needed(name), suggestion(name, known, "")));
    }
    for (const auto& [option, value] : arguments.options) {
        if (option != "config" && command->synopsis.find("[--" + option) == std::string_view::npos)
            return usage_error(fmt::format("{} does not take --{}", name, option));
    }
    const std::size_t count = arguments.operands.size();
    if (count < command->least_operands || count > command->most_operands)
        return usage_error("usage: " + usage_of(*command));
    return command;
}

int finish(const Status& status) {
    const bool is_printed = std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
    if (status && is_printed) return 0;
    const Error error =
        status ? Error{Errc::io, errno, "write to standard output"} : status.error();
    warn(error.text());
    return exit_status(error.code);
}

}  // namespace

std::string Arguments::value(std::string_view option, std::string_view otherwise) const {
    const auto found = options.find(option);
    return found == options.end() ? std::string(otherwise) : found->second;
}

std::string Arguments::state_directory() const {
    return value("state-dir", "/var/lib/durability-fleet");
}

std::string Arguments::settings_file() const {
    return value("config", default_settings_file());
}

control::DaemonAddress Arguments::daemon(const Settings& settings) const {
    if (has("socket")) return {value("socket"), settings.domain};
    return {config::control_socket(config::installed_options()), settings.domain};
}

int run_program(const std::vector<std::string>& words) {
    auto arguments = split_words(words);
    if (!arguments) return finish(tl::unexpected(arguments.error()));
    const auto& operands = arguments->operands;
    const bool takes_version =
        !operands.empty() && (operands.front() == "export" || operands.front() == "rollback");
    if (arguments->has("help") || (arguments->has("version") && !takes_version)) {
        print(arguments->has("help") ? help_text()
                                     : fmt::format("durability-fleet {}\n", version()));
        return finish({});
    }
    const auto command = take_command(*arguments);
    if (!command) return finish(tl::unexpected(command.error()));
    if ((*command)->run == nullptr) return finish((*command)->run_unconfigured(*arguments));
    const auto settings = load_settings(arguments->settings_file());
    if (settings) return finish((*command)->run(*arguments, *settings));
    std::ignore = std::fputs(config::to_text(settings.error()).c_str(), stderr);
    return exit_status(Errc::configuration);
}

void print(std::string_view text) {
    std::ignore = std::fwrite(text.data(), 1, text.size(), stdout);
}

void warn(std::string_view text) {
    std::ignore = std::fputs(fmt::format("durability-fleet: {}\n", text).c_str(), stderr);
}

std::uint64_t random_number() {
    // The default device may be a processor instruction that some models get wrong.
    std::random_device device("/dev/urandom");
    return std::uniform_int_distribution<std::uint64_t>()(device);
}

std::string default_settings_file() {
    return std::filesystem::path(config::default_file()).replace_filename("fleet.yaml");
}

Status check_member_name(const std::string& name) {
    if (is_member_name(name)) return {};
    return fail(
        Errc::invalid_argument,
        fmt::format("'{}' is not a name; use 1 to 64 of a-z, 0-9, '_' and '-'", printable(name)));
}

Result<std::set<std::string>> member_names(const Arguments& arguments) {
    for (const std::string& name : arguments.operands) {
        if (auto checked = check_member_name(name); !checked)
            return tl::unexpected(checked.error());
    }
    return std::set(arguments.operands.begin(), arguments.operands.end());
}

Status need_site(const Settings& settings, std::string_view what) {
    if (settings.policy.name == site_name) return {};
    return fail(Errc::permission,
                fmt::format("{} needs the site's configuration (name: site), and this one is of {}",
                            what,
                            settings.policy.name));
}

Result<Settings> checked_settings(const std::string& path, std::string text) {
    auto settings = parse_settings(path, std::move(text));
    if (settings) return *std::move(settings);
    std::string problems = config::to_text(settings.error());
    problems.erase(problems.find_last_not_of('\n') + 1);
    return fail(Errc::configuration, problems);
}

}  // namespace durability::fleet
