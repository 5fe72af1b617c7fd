#include "fleet/commands/command.hpp"

#include "base/text.hpp"
#include "config/default_file.hpp"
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
    // Null for the command that needs no configuration.
    Status (*run)(const Arguments&, const Settings&);
};

Status print_settings(const Arguments& /*arguments*/, const Settings& settings) {
    print(to_text(settings));
    return {};
}

constexpr std::size_t any_number = SIZE_MAX;
constexpr std::array commands{
    Command{"run",
            "[--socket PATH] [--state-dir DIR]",
            "Sends, restores and receives topics until it is stopped.",
            0,
            0,
            run_link},
    Command{"status",
            "[--json]",
            "Shows each member's last contact, topics and problems.",
            0,
            0,
            show_status},
    Command{"check",
            "",
            "Checks the configuration, and prints it with its defaults.",
            0,
            0,
            print_settings},
    Command{"server-config",
            "ROBOT...",
            "Prints a configuration for nats-server, with TLS and the robots' rights.",
            1,
            any_number,
            nullptr},
    Command{"setup",
            "[--replicas N] [--max-bytes SIZE]",
            "Makes or changes the stream. Run it at the site.",
            0,
            0,
            set_up_stream},
    Command{"export",
            "NAME FILE [--former] [--force]",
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
            "NAME [--former]",
            "Removes a member, or only its former states, from the stream.",
            1,
            1,
            forget_member}};
constexpr std::array<std::string_view, 5> options_with_value{
    "config", "socket", "state-dir", "replicas", "max-bytes"};
constexpr std::array<std::string_view, 5> flags{"json", "former", "force", "help", "version"};

std::string usage_of(const Command& command) {
    return fmt::format("durability-fleet {}{}{}",
                       command.name,
                       command.synopsis.empty() ? "" : " ",
                       command.synopsis);
}

std::string default_settings_file() {
    return std::filesystem::path(config::default_file()).replace_filename("fleet.yaml");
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
    for (const std::string_view name : flags)
        options.add_options()(name == "help" ? "help,h" : std::string(name).c_str(), "");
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

int run_program(const std::vector<std::string>& words) {
    auto arguments = split_words(words);
    if (!arguments) return finish(tl::unexpected(arguments.error()));
    if (arguments->has("help") || arguments->has("version")) {
        print(arguments->has("help") ? help_text()
                                     : fmt::format("durability-fleet {}\n", version()));
        return finish({});
    }
    const auto command = take_command(*arguments);
    if (!command) return finish(tl::unexpected(command.error()));
    if ((*command)->run == nullptr) return finish(print_server_config(*arguments));
    const auto settings = load_settings(arguments->value("config", default_settings_file()));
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

Status check_member_name(const std::string& name) {
    if (is_member_name(name)) return {};
    return fail(
        Errc::invalid_argument,
        fmt::format("'{}' is not a name; use 1 to 64 of a-z, 0-9, '_' and '-'", printable(name)));
}

Status need_site(const Settings& settings, std::string_view what) {
    if (settings.policy.name == site_name) return {};
    return fail(Errc::permission,
                fmt::format("{} needs the site's configuration (name: site), and this one is of {}",
                            what,
                            settings.policy.name));
}

std::string describe(const JetStream::Info& info) {
    const auto& [replicas, max_bytes] = info.shape;
    return fmt::format("Stream {}: {}, {}{}",
                       stream_name,
                       counted(replicas, "replica"),
                       rounded_size(info.bytes),
                       max_bytes ? " of " + rounded_size(*max_bytes) : "");
}

Result<StoredHead> read_member(Stream& stream, const std::string& name) {
    const auto answer = stream.read(head_subject(name));
    if (!answer) return tl::unexpected(answer.error());
    const auto& message = *answer;
    if (!message) return fail(Errc::not_found, fmt::format("the stream has nothing of {}", name));
    auto head = parse_head(message->bytes);
    if (!head) return fail(head.error().code, fmt::format("{}: {}", name, head.error().text()));
    return StoredHead{*std::move(head), message->sequence, message->time};
}

}  // namespace durability::fleet
