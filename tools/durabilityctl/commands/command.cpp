#include "durabilityctl/cli/command.hpp"

#include "durabilityctl/formats/moment.hpp"
#include "durabilityctl/formats/output.hpp"
#include "durabilityctl/formats/since.hpp"
#include "durabilityctl/sources/source.hpp"

#include "base/clock.hpp"
#include "base/text.hpp"
#include "config/quantity.hpp"
#include "durability/event.hpp"

#include <boost/program_options.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace durability::ctl {
namespace {

namespace po = boost::program_options;

constexpr Takes live = Takes::socket | Takes::json;
constexpr Takes at_rest = Takes::socket | Takes::state_dir | Takes::json;
constexpr Takes exchanging = Takes::socket | Takes::domain | Takes::topic | Takes::progress;

// The commands of a group are adjacent.
constexpr std::array all_commands{
    Command{"Monitoring",
            "status",
            "",
            "Show what is kept and what needs attention (the default).",
            0,
            0,
            live | Takes::watch | Takes::wide | Takes::utc,
            run_status},
    Command{"Monitoring",
            "topics",
            "",
            "List the topics.",
            0,
            0,
            at_rest | Takes::names | Takes::domain | Takes::wide,
            run_topics},
    Command{"Monitoring",
            "writers",
            "[TOPIC]",
            "List the publishers of the stored samples.",
            0,
            1,
            at_rest | Takes::names | Takes::domain | Takes::wide,
            run_writers},
    Command{"Monitoring",
            "readers",
            "[TOPIC]",
            "List the late readers and what each was sent.",
            0,
            1,
            live | Takes::domain | Takes::wide,
            run_readers},
    Command{"Monitoring",
            "top",
            "",
            "Show the busiest topics every second, until q is pressed.",
            0,
            0,
            Takes::socket,
            run_top},
    Command{"Monitoring",
            "web",
            "",
            "Serve a read-only status page for a browser.",
            0,
            0,
            Takes::socket | Takes::listen | Takes::show_protected,
            run_web},
    Command{"Monitoring",
            "metrics",
            "",
            "Print metrics for a monitoring system.",
            0,
            0,
            Takes::socket | Takes::format,
            run_metrics},
    Command{"Diagnostic",
            "explain",
            "TOPIC",
            "Say why each writer and reader is served or not.",
            1,
            1,
            live | Takes::domain,
            run_explain},
    Command{"Diagnostic",
            "show",
            "TOPIC",
            "Show the retention settings and where each comes from.",
            1,
            1,
            at_rest | Takes::domain,
            run_show},
    Command{"Diagnostic",
            "events",
            "",
            "Print the latest events, or follow new ones.",
            0,
            0,
            live | Takes::follow | Takes::since | Takes::event | Takes::topic | Takes::utc,
            run_events},
    Command{"Diagnostic",
            "limits",
            "",
            "Show the use, peak and refusals of each limit.",
            0,
            0,
            live | Takes::domain | Takes::wide,
            run_limits},
    Command{"Data",
            "echo",
            "TOPIC",
            "Print the stored messages like `ros2 topic echo`.",
            1,
            1,
            at_rest | Takes::domain | Takes::utc | Takes::full_length,
            run_echo},
    Command{"Data",
            "dump",
            "TOPIC",
            "Print the stored samples, one JSON object per line.",
            1,
            1,
            Takes::socket | Takes::state_dir | Takes::payload | Takes::domain | Takes::writer |
                Takes::instance | Takes::related,
            run_dump},
    Command{"Data",
            "instances",
            "TOPIC",
            "List the instances of a keyed topic.",
            1,
            1,
            at_rest | Takes::names | Takes::domain | Takes::utc,
            run_instances},
    Command{"Data",
            "export",
            "[FILE]",
            "Write the stored topics to an MCAP file or a ROS 2 bag.",
            0,
            1,
            exchanging | Takes::state_dir | Takes::bag | Takes::force,
            run_export},
    Command{"Data",
            "import",
            "PATH",
            "Store the latched topics of an MCAP file or a bag.",
            1,
            1,
            exchanging | Takes::state_dir | Takes::at | Takes::dry_run,
            run_import},
    Command{"Data",
            "play",
            "PATH",
            "Serve the latched topics of a file or bag in --domain N.",
            1,
            1,
            exchanging | Takes::at,
            run_play},
    Command{"Control",
            "setup",
            "",
            "Set domain and discovery from your ROS 2 environment.",
            0,
            0,
            Takes::socket | Takes::config | Takes::dry_run | Takes::yes,
            run_setup},
    Command{"Control",
            "keep",
            "TOPIC",
            "Make a latched topic survive its node and a reboot.",
            1,
            1,
            Takes::socket | Takes::until_reboot | Takes::until_launch_ends | Takes::flush,
            run_keep},
    Command{"Control",
            "forget",
            "TOPIC",
            "Remove the rule that `keep` wrote.",
            1,
            1,
            Takes::socket,
            run_forget},
    Command{"Control",
            "adopt",
            "TOPIC",
            "Serve samples that had another DDS Security protection.",
            1,
            1,
            live | Takes::domain,
            run_adopt},
    Command{"Control",
            "reload",
            "",
            "Reload the configuration; on any error nothing changes.",
            0,
            0,
            live,
            run_reload},
    Command{"Control",
            "stop",
            "",
            "Stop the daemon, as SIGTERM does.",
            0,
            0,
            Takes::socket | Takes::goodbye,
            run_stop},
    Command{"Maintenance",
            "verify",
            "",
            "Check every file of the store; exit status 65 on damage.",
            0,
            0,
            at_rest | Takes::domain | Takes::progress,
            run_verify},
    Command{"Maintenance",
            "repair",
            "",
            "Recover samples from damaged files; stop the daemon first.",
            0,
            0,
            at_rest | Takes::domain | Takes::progress | Takes::dry_run,
            run_repair},
    Command{"Maintenance",
            "purge",
            "TOPIC",
            "Delete stored samples: all, or by writer or instance.",
            1,
            1,
            at_rest | Takes::domain | Takes::writer | Takes::instance | Takes::dry_run | Takes::yes,
            run_purge},
    Command{"Maintenance",
            "compact",
            "[TOPIC]",
            "Free the disk space of samples that are no longer kept.",
            0,
            1,
            at_rest | Takes::domain | Takes::progress,
            run_compact},
};

struct NamedOption {
    std::string_view name;
    Takes bit;
    std::string_view help;
};
constexpr std::array named_options{
    NamedOption{"socket",
                Takes::socket,
                "--socket PATH     control socket (default: that of the configuration)"},
    NamedOption{
        "state-dir", Takes::state_dir, "--state-dir DIR   the store in DIR, without a daemon"},
    NamedOption{"config",
                Takes::config,
                "--config FILE     configuration file (default: the installed one)"},
    NamedOption{"json", Takes::json, "--json            for programs"},
    NamedOption{"names", Takes::names, "--names           names, GUIDs or hashes only, one a line"},
    NamedOption{"domain", Takes::domain, "--domain N        this DDS domain only"},
    NamedOption{"writer", Takes::writer, "--writer GUID     of this writer only"},
    NamedOption{"instance",
                Takes::instance,
                "--instance HASH   of this instance only (a key_hash as instances shows it)"},
    NamedOption{"related",
                Takes::related,
                "--related SAMPLE  that answer this request: GUID, or GUID:NUMBER"},
    NamedOption{"progress", Takes::progress, "--progress        say how far it is, on stderr"},
    NamedOption{"dry-run", Takes::dry_run, "--dry-run         only say what would be done"},
    NamedOption{"yes", Takes::yes, "--yes             without a question"},
    NamedOption{"payload", Takes::payload, "--payload KIND    hex (default) or none"},
    NamedOption{"follow", Takes::follow, "--follow          go on with what comes, until ended"},
    NamedOption{"since",
                Takes::since,
                "--since TIME      not older than: 10min, 12:00, \"2024-05-01 12:00\""},
    NamedOption{"event", Takes::event, "--event NAME      of this kind only"},
    NamedOption{"topic", Takes::topic, "--topic TOPIC     this topic only; may be repeated"},
    NamedOption{"at", Takes::at, "--at TIME         the state at 10:42, or 90s after the start"},
    NamedOption{"bag", Takes::bag, "--bag DIR         write a ROS 2 bag into the new folder DIR"},
    NamedOption{"force", Takes::force, "--force           replace FILE if it exists"},
    NamedOption{"watch", Takes::watch, "--watch           again every second, until q is pressed"},
    NamedOption{"format", Takes::format, "--format KIND     openmetrics (default) or prometheus"},
    NamedOption{"wide", Takes::wide, "--wide            all there is, in long lines"},
    NamedOption{"utc", Takes::utc, "--utc             times in UTC"},
    NamedOption{"until-reboot",
                Takes::until_reboot,
                "--until-reboot    in memory: the topic survives its node, not a reboot"},
    NamedOption{"until-launch-ends",
                Takes::until_launch_ends,
                "--until-launch-ends  the topic survives its node while the node's launch runs"},
    NamedOption{"flush",
                Takes::flush,
                "--flush DURATION  write to the disk at most this often, such as 60s"},
    NamedOption{"full-length",
                Takes::full_length,
                "--full-length     long arrays and texts whole, not their beginning (-f)"},
    NamedOption{"listen",
                Takes::listen,
                "--listen ADDRESS  with an optional :PORT (default: 127.0.0.1:7480)"},
    NamedOption{"show-protected",
                Takes::show_protected,
                "--show-protected  also show messages recorded under DDS Security"},
    NamedOption{"goodbye", Takes::goodbye, "--goodbye         dispose both participants"},
};

po::options_description described() {
    po::options_description options;
    // clang-format off
    options.add_options()
        ("socket", po::value<std::string>(), "")
        ("state-dir", po::value<std::string>(), "")
        ("config,c", po::value<std::string>(), "")
        ("json", po::bool_switch(), "")
        ("names", po::bool_switch(), "")
        ("goodbye", po::bool_switch(), "")
        ("progress", po::bool_switch(), "")
        ("dry-run", po::bool_switch(), "")
        ("writer", po::value<std::string>(), "")
        ("instance", po::value<std::string>(), "")
        ("related", po::value<std::string>(), "")
        ("yes", po::bool_switch(), "")
        ("payload", po::value<std::string>(), "")
        ("follow", po::bool_switch(), "")
        ("since", po::value<std::string>(), "")
        ("event", po::value<std::string>(), "")
        ("topic", po::value<std::vector<std::string>>(), "")
        ("at", po::value<std::string>(), "")
        ("bag", po::value<std::string>(), "")
        ("show-protected", po::bool_switch(), "")
        ("force", po::bool_switch(), "")
        ("watch", po::bool_switch(), "")
        ("format", po::value<std::string>(), "")
        ("wide", po::bool_switch(), "")
        ("utc", po::bool_switch(), "")
        ("until-reboot", po::bool_switch(), "")
        ("until-launch-ends", po::bool_switch(), "")
        ("flush", po::value<std::string>(), "")
        ("listen", po::value<std::string>(), "")
        ("full-length,f", po::bool_switch(), "")
        ("domain,d", po::value<std::uint32_t>(), "")
        ("help,h", po::bool_switch(), "")
        ("version,V", po::bool_switch(), "")
        ("word", po::value<std::vector<std::string>>(), "");
    // clang-format on
    return options;
}

tl::unexpected<Error> usage(std::string text) {
    return fail(Errc::invalid_argument, std::move(text));
}

std::string text_of(const po::variables_map& map, const char* name) {
    return map.count(name) > 0 ? map[name].as<std::string>() : std::string();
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
    for (const auto& [name, bit, help] : named_options) {
        const auto found = map.find(std::string(name));
        if (found == map.end() || found->second.defaulted()) continue;
        if (!takes(command.options, bit))
            return usage(fmt::format("{} takes no --{}", command.name, name));
    }
    if (arguments.words.size() < command.min_words) {
        return usage(fmt::format("{} needs {}", command.name, command.words));
    }
    if (arguments.words.size() > command.max_words) {
        return usage(fmt::format("{} does not take the word '{}'",
                                 command.name,
                                 printable(arguments.words[command.max_words], 60)));
    }
    if (map.count("config") > 0 && arguments.config_file.empty())
        return usage("--config names no file");
    if (map.count("at") > 0 &&
        !parse_moment(arguments.at, system_now().wall.time_since_epoch().count())) {
        return usage(
            fmt::format("--at {} is neither a duration from the start, such as 90s, nor a time "
                        "such as 10:42 or \"2024-05-01 10:42:07.5\"",
                        quote_if_needed(arguments.at)));
    }
    if (!arguments.socket.empty() && !arguments.state_dir.empty()) {
        return usage("--socket asks a daemon, --state-dir opens a store: give one of them");
    }
    if (arguments.json && (arguments.names || arguments.watch)) {
        return usage(fmt::format("--json and --{} are two forms of output: give one of them",
                                 arguments.names ? "names" : "watch"));
    }
    return {};
}

// "GUID" or "GUID:NUMBER", as `dump` prints the two in "related".
Status read_related(const std::string& text, Arguments& arguments) {
    constexpr std::size_t guid_length = 33;
    arguments.related_writer = parse_guid(text.substr(0, guid_length));
    const std::string_view rest = std::string_view(text).substr(std::min(text.size(), guid_length));
    std::int64_t number = 0;
    const auto parsed =
        std::from_chars(rest.data() + !rest.empty(), rest.data() + rest.size(), number);
    const bool whole = rest.starts_with(':') && parsed.ec == std::errc{} &&
                       parsed.ptr == rest.data() + rest.size() && number > 0;
    if (!arguments.related_writer || (!rest.empty() && !whole)) {
        return usage(
            "--related is the GUID of a request's writer, or GUID:NUMBER, as "
            "'durabilityctl dump' prints them");
    }
    if (whole) arguments.related_number = SequenceNumber{number};
    return {};
}

Status read_flush(const std::string& text, Arguments& arguments) {
    if (arguments.until_reboot || arguments.until_launch_ends)
        return usage("--flush is for a topic on disk, and --until-... keeps it in memory");
    const auto duration = config::read_duration(text);
    if (!duration || *duration > std::chrono::hours{24}) {
        return usage(
            fmt::format("--flush {} is no duration of up to 24h, such as 60s or 5min{}",
                        quote_if_needed(text),
                        duration || duration.error().empty() ? "" : "; " + duration.error()));
    }
    arguments.flush = *duration;
    return {};
}

// What `events` is to show.
Status read_selection(const po::variables_map& map, Arguments& arguments) {
    if (map.count("since") > 0) {
        const std::string text = text_of(map, "since");
        arguments.since_ns = parse_since(text, system_now().wall.time_since_epoch().count());
        if (!arguments.since_ns) {
            const auto duration = config::read_duration(text);
            const bool has_advice = !duration && !duration.error().empty() &&
                                    text.find_first_of(":-@") == std::string::npos;
            return usage(
                fmt::format("--since {} is neither a duration such as 10min nor a time "
                            "such as 12:00 or \"2024-05-01 12:00\"{}",
                            quote_if_needed(text),
                            has_advice ? "; " + duration.error() : ""));
        }
    }
    if (map.count("topic") > 0) arguments.topics = map["topic"].as<std::vector<std::string>>();
    arguments.event = text_of(map, "event");
    if (arguments.event.empty()) return {};
    std::array<std::string_view, event_kind_count> names;
    for (std::size_t i = 0; i < names.size(); ++i)
        names[i] = name(static_cast<EventKind>(i));
    if (std::find(names.begin(), names.end(), arguments.event) != names.end()) return {};
    std::string text = fmt::format("there is no event {}", quote_if_needed(arguments.event));
    if (const auto near = closest_match(arguments.event, names))
        text += fmt::format("; did you mean {}?", *near);
    return usage(text + "; durabilityd-events(7) lists them");
}

Result<Arguments> collect(const po::variables_map& map) {
    Arguments arguments;
    arguments.help = map["help"].as<bool>();
    arguments.version = map["version"].as<bool>();
    arguments.json = map["json"].as<bool>();
    arguments.names = map["names"].as<bool>();
    arguments.goodbye = map["goodbye"].as<bool>();
    arguments.progress = map["progress"].as<bool>();
    arguments.dry_run = map["dry-run"].as<bool>();
    arguments.yes = map["yes"].as<bool>();
    arguments.follow = map["follow"].as<bool>();
    arguments.watch = map["watch"].as<bool>();
    arguments.wide = map["wide"].as<bool>();
    arguments.utc = map["utc"].as<bool>();
    arguments.until_reboot = map["until-reboot"].as<bool>();
    arguments.until_launch_ends = map["until-launch-ends"].as<bool>();
    if (arguments.until_reboot && arguments.until_launch_ends)
        return usage("give either --until-reboot or --until-launch-ends");
    if (map.count("flush") > 0) {
        if (auto read = read_flush(text_of(map, "flush"), arguments); !read)
            return tl::unexpected(read.error());
    }
    arguments.full_length = map["full-length"].as<bool>();
    arguments.socket = text_of(map, "socket");
    arguments.state_dir = text_of(map, "state-dir");
    if (map.count("domain") > 0) arguments.domain = map["domain"].as<std::uint32_t>();
    if (map.count("word") > 0) arguments.words = map["word"].as<std::vector<std::string>>();
    if (!arguments.words.empty() && arguments.words.front() == "help") {
        arguments.help = true;
        arguments.words.erase(arguments.words.begin());
    }
    if (!arguments.words.empty()) {
        arguments.command = arguments.words.front();
        arguments.words.erase(arguments.words.begin());
    }
    if (map.count("payload") > 0) {
        const std::string kind = config::lower_case(text_of(map, "payload"));
        if (kind != "hex" && kind != "none") return usage("--payload is hex or none");
        arguments.payload = kind == "hex";
    }
    if (map.count("format") > 0) {
        const std::string format = config::lower_case(text_of(map, "format"));
        if (format != "openmetrics" && format != "prometheus")
            return usage("--format is openmetrics or prometheus");
        arguments.prometheus = format == "prometheus";
    }
    if (auto read = read_selection(map, arguments); !read) return tl::unexpected(read.error());
    if (map.count("writer") > 0) {
        arguments.writer = parse_guid(text_of(map, "writer"));
        if (!arguments.writer)
            return usage("--writer is a GUID as 'durabilityctl writers' prints it");
    }
    if (map.count("instance") > 0) {
        arguments.instance = parse_key_hash(text_of(map, "instance"));
        if (!arguments.instance)
            return usage("--instance is a key_hash as 'durabilityctl instances' prints it");
    }
    if (map.count("related") > 0) {
        if (auto read = read_related(text_of(map, "related"), arguments); !read)
            return tl::unexpected(read.error());
    }
    arguments.listen = text_of(map, "listen");
    arguments.config_file = text_of(map, "config");
    arguments.at = text_of(map, "at");
    arguments.bag = text_of(map, "bag");
    arguments.show_protected = map["show-protected"].as<bool>();
    arguments.force = map["force"].as<bool>();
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
        po::store(po::command_line_parser(argc, argv)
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
            "  {:<18}{}\n", fmt::format("{} {}", command.name, command.words), command.help);
    }
    text += "\nOptions (which command takes which: durabilityctl COMMAND --help):\n";
    for (const auto& option : named_options)
        text += fmt::format("  {}\n", option.help);
    return text + "\nManual: durabilityctl(1).\n";
}

std::string help_text(const Command& command) {
    std::string text = fmt::format("Usage: durabilityctl {}{}{} [options]\n\n{}\n",
                                   command.name,
                                   command.words.empty() ? "" : " ",
                                   command.words,
                                   command.help);
    if (command.options != Takes::nothing) text += "\nOptions:\n";
    for (const auto& option : named_options) {
        if (takes(command.options, option.bit)) text += fmt::format("  {}\n", option.help);
    }
    if (!takes(command.options, Takes::event)) return text;
    text += "\nEvents:\n";
    for (std::size_t i = 0; i < event_kind_count; ++i)
        text += fmt::format("  {}\n", name(static_cast<EventKind>(i)));
    return text;
}

}  // namespace durability::ctl
