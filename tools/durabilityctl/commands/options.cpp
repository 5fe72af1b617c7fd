#include "durabilityctl/commands/options.hpp"

#include "durabilityctl/formats/moment.hpp"
#include "durabilityctl/formats/since.hpp"
#include "state/map/map_yaml.hpp"

#include "base/clock.hpp"
#include "base/strings.hpp"
#include "base/text.hpp"
#include "config/quantity.hpp"
#include "durability/event.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace durability::ctl {
namespace {

tl::unexpected<Error> bad_option(std::string text) {
    return fail(Errc::invalid_argument, std::move(text));
}

template <bool Arguments::*Member>
Status turn_on(const std::string& /*value*/, Arguments& arguments) {
    arguments.*Member = true;
    return {};
}

template <std::string Arguments::*Member>
Status copy_to(const std::string& value, Arguments& arguments) {
    arguments.*Member = value;
    return {};
}

Status read_config_option(const std::string& value, Arguments& arguments) {
    if (value.empty()) return bad_option("--config names no file");
    arguments.config_file = value;
    return {};
}

Status read_domain_option(const std::string& value, Arguments& arguments) {
    const auto domain = parse_integer<std::uint32_t>(without_plus(value));
    if (!domain)
        return bad_option(fmt::format("--domain {} is not a number", quote_if_needed(value)));
    arguments.domain = *domain;
    return {};
}

Status read_writer_option(const std::string& value, Arguments& arguments) {
    arguments.writer = parse_guid(value);
    if (arguments.writer) return {};
    return bad_option("--writer is a GUID as 'durabilityctl writers' prints it");
}

Status read_instance_option(const std::string& value, Arguments& arguments) {
    arguments.instance = parse_key_hash(value);
    if (arguments.instance) return {};
    return bad_option("--instance is a key_hash as 'durabilityctl instances' prints it");
}

// "GUID" or "GUID:NUMBER", as `dump` prints the two in "related".
Status read_related_option(const std::string& text, Arguments& arguments) {
    constexpr std::size_t guid_length = 33;
    arguments.related_writer = parse_guid(text.substr(0, guid_length));
    const std::string_view rest = std::string_view(text).substr(std::min(text.size(), guid_length));
    const std::int64_t number =
        rest.starts_with(':') ? parse_integer<std::int64_t>(rest.substr(1)).value_or(0) : 0;
    if (!arguments.related_writer || (!rest.empty() && number <= 0)) {
        return bad_option(
            "--related is the GUID of a request's writer, or GUID:NUMBER, as "
            "'durabilityctl dump' prints them");
    }
    if (number > 0) arguments.related_number = SequenceNumber{number};
    return {};
}

Status read_payload_option(const std::string& value, Arguments& arguments) {
    const std::string kind = lower_case(value);
    if (kind != "hex" && kind != "none") return bad_option("--payload is hex or none");
    arguments.payload = kind == "hex";
    return {};
}

Status read_format_option(const std::string& value, Arguments& arguments) {
    const std::string format = lower_case(value);
    if (format != "openmetrics" && format != "prometheus")
        return bad_option("--format is openmetrics or prometheus");
    arguments.prometheus = format == "prometheus";
    return {};
}

Status read_flush_option(const std::string& value, Arguments& arguments) {
    const auto duration = config::read_duration(value);
    if (!duration || *duration > std::chrono::hours{24}) {
        return bad_option(
            fmt::format("--flush {} is no duration of up to 24h, such as 60s or 5min{}",
                        quote_if_needed(value),
                        duration || duration.error().empty() ? "" : "; " + duration.error()));
    }
    arguments.flush = *duration;
    return {};
}

Status read_hold_option(const std::string& value, Arguments& arguments) {
    const auto duration = config::read_duration(value);
    if (!duration || *duration > std::chrono::hours{1}) {
        return bad_option(fmt::format("--hold {} is no duration of up to 1h, such as 0s or 30s",
                                      quote_if_needed(value)));
    }
    arguments.hold = *duration;
    return {};
}

Status read_since_option(const std::string& value, Arguments& arguments) {
    arguments.since_ns = parse_since(value, system_now().wall.time_since_epoch().count());
    if (arguments.since_ns) return {};
    const auto duration = config::read_duration(value);
    const bool has_advice =
        !duration && !duration.error().empty() && value.find_first_of(":-@") == std::string::npos;
    return bad_option(fmt::format(
        R"(--since {} is neither a duration such as 10min nor a time such as 12:00 or "2024-05-01 12:00"{})",
        quote_if_needed(value),
        has_advice ? "; " + duration.error() : ""));
}

Status read_at_option(const std::string& value, Arguments& arguments) {
    arguments.at = value;
    if (parse_moment(value, system_now().wall.time_since_epoch().count())) return {};
    return bad_option(
        fmt::format("--at {} is neither a duration from the start, such as 90s, nor a time "
                    "such as 10:42 or \"2024-05-01 10:42:07.5\"",
                    quote_if_needed(value)));
}

Status read_event_option(const std::string& value, Arguments& arguments) {
    arguments.event = value;
    std::array<std::string_view, event_kind_count> names;
    for (std::size_t i = 0; i < names.size(); ++i)
        names.at(i) = name(static_cast<EventKind>(i));
    if (value.empty() || std::ranges::count(names, value) > 0) return {};
    std::string text = fmt::format("there is no event {}", quote_if_needed(value));
    if (const auto near = closest_match(value, names))
        text += fmt::format("; did you mean {}?", *near);
    return bad_option(text + "; durabilityd-events(7) lists them");
}

Status read_version_option(const std::string& value, Arguments& arguments) {
    return parse_version_number(value).map(
        [&](std::uint64_t number) { arguments.kept_version = number; });
}

Status read_timeout_option(const std::string& value, Arguments& arguments) {
    // As for timeout(1), a bare number counts seconds.
    const bool is_bare = value.find_first_not_of("0123456789.") == std::string::npos;
    const auto duration = config::read_duration(is_bare ? value + "s" : value);
    if (!duration) {
        return bad_option(fmt::format("--timeout {} is no duration, such as 30s or 2min",
                                      quote_if_needed(value)));
    }
    arguments.timeout = *duration;
    return {};
}

Status read_mode_option(const std::string& value, Arguments& arguments) {
    if (!state::parse_map_mode(value)) return bad_option("--mode is trinary, scale or raw");
    arguments.map_mode = value;
    return {};
}

Status read_topic_option(const std::string& value, Arguments& arguments) {
    arguments.topics.push_back(value);
    return {};
}

// clang-format off
constexpr auto all_options = std::to_array<CommandOption>({
    {"socket", "PATH", "control socket (default: from the configuration)",
     copy_to<&Arguments::socket>},
    {"state-dir", "DIR", "open the store in DIR, without a daemon", copy_to<&Arguments::state_dir>},
    {"config", "FILE", "configuration file (default: the installed one)", read_config_option, 'c'},
    {"json", "", "print JSON", turn_on<&Arguments::json>},
    {"names", "", "print only names, GUIDs or hashes, one per line", turn_on<&Arguments::names>},
    {"domain", "N", "select a DDS domain", read_domain_option, 'd'},
    {"writer", "GUID", "select a writer", read_writer_option},
    {"instance", "HASH", "select an instance by its key hash", read_instance_option},
    {"related", "SAMPLE", "select the replies to a request: GUID or GUID:NUMBER",
     read_related_option},
    {"progress", "", "report progress on standard error", turn_on<&Arguments::progress>},
    {"dry-run", "", "only show what would be done", turn_on<&Arguments::dry_run>},
    {"yes", "", "do not ask for confirmation", turn_on<&Arguments::yes>},
    {"old-types", "", "delete only the samples of replaced types", turn_on<&Arguments::old_types>},
    {"pinned", "", "delete pinned versions too", turn_on<&Arguments::pinned>},
    {"restart", "", "restart the service if the settings need that", turn_on<&Arguments::restart>},
    {"payload", "KIND", "hex (default) or none", read_payload_option},
    {"follow", "", "keep printing new events, until Ctrl-C", turn_on<&Arguments::follow>},
    {"since", "TIME", R"(skip older events: 10min, 12:00, "2024-05-01 12:00")", read_since_option},
    {"event", "NAME", "select a kind of event", read_event_option},
    {"topic", "TOPIC", "select a topic; may be repeated", read_topic_option, 0, true},
    {"at", "TIME", "take the state at 10:42, or 90s after the bag's start", read_at_option},
    {"bag", "DIR", "write a ROS 2 bag into the new folder DIR", copy_to<&Arguments::bag>},
    {"map", "NAME", "write a Nav2 map: NAME.yaml and NAME.pgm", copy_to<&Arguments::map>},
    {"mode", "MODE", "for --map: trinary, raw, or scale (writes NAME.png)", read_mode_option},
    {"partial", "", "take the whole messages of a bag that is cut short",
     turn_on<&Arguments::partial>},
    {"version", "N", "select a version that `history` lists", read_version_option},
    {"timeout", "DURATION", "give up after this time, such as 30s", read_timeout_option},
    {"force", "", "replace FILE if it exists", turn_on<&Arguments::force>},
    {"watch", "", "refresh every second, until q is pressed", turn_on<&Arguments::watch>},
    {"check", "", "health check: fail if the daemon cannot record", turn_on<&Arguments::check>},
    {"strict", "", "with --check: fail for all that needs attention", turn_on<&Arguments::strict>},
    {"format", "KIND", "openmetrics (default) or prometheus", read_format_option},
    {"wide", "", "show all details, in long lines", turn_on<&Arguments::wide>},
    {"utc", "", "print times in UTC", turn_on<&Arguments::utc>},
    {"after-crash", "", "give the topic crash cover: serve it only after a crash",
     turn_on<&Arguments::after_crash>},
    {"until-reboot", "", "keep the topic in memory, so it does not survive a reboot",
     turn_on<&Arguments::until_reboot>},
    {"until-launch-ends", "", "serve the topic only while its node's launch runs",
     turn_on<&Arguments::until_launch_ends>},
    {"flush", "DURATION", "write to the disk at most this often, such as 60s", read_flush_option},
    {"hold", "DURATION", "after a reboot, wait this long for a publisher", read_hold_option},
    {"each-node", "", "keep each node's message; nodes do not outdate each other",
     turn_on<&Arguments::each_node>},
    {"full-length", "", "do not shorten long arrays and strings (-f)",
     turn_on<&Arguments::full_length>, 'f'},
    {"listen", "ADDRESS", "ADDRESS[:PORT] of the page (default: 127.0.0.1:7480)",
     copy_to<&Arguments::listen>},
    {"show-protected", "", "also show messages recorded under DDS Security",
     turn_on<&Arguments::show_protected>},
    {"goodbye", "", "tell other programs at once that the daemon has left",
     turn_on<&Arguments::goodbye>},
});
// clang-format on

}  // namespace

std::span<const CommandOption> command_options() {
    return all_options;
}

Result<std::uint64_t> parse_version_number(const std::string& text) {
    if (const auto number = parse_integer<std::uint64_t>(without_plus(text)); number > 0U)
        return *number;
    return bad_option(
        fmt::format("{} is not the number of a version; 'durabilityctl history' lists them",
                    quote_if_needed(text)));
}

Status check_combinations(const Arguments& arguments) {
    if (arguments.until_reboot && arguments.until_launch_ends)
        return bad_option("give either --until-reboot or --until-launch-ends");
    if (arguments.after_crash &&
        (arguments.until_reboot || arguments.until_launch_ends || arguments.flush))
        return bad_option("--after-crash goes with neither --until-... nor --flush");
    if (arguments.flush && (arguments.until_reboot || arguments.until_launch_ends))
        return bad_option("--flush is for a topic on disk, and --until-... keeps it in memory");
    if (arguments.hold && arguments.until_reboot)
        return bad_option(
            "--hold applies after a reboot, and --until-reboot keeps nothing that long");
    if (!arguments.socket.empty() && !arguments.state_dir.empty())
        return bad_option("--socket asks a daemon, --state-dir opens a store: give one of them");
    if (arguments.check && (arguments.watch || arguments.wide))
        return bad_option("--check prints one line, and goes with neither --watch nor --wide");
    if (arguments.strict && !arguments.check) return bad_option("--strict goes with --check");
    if (!arguments.map_mode.empty() && arguments.map.empty())
        return bad_option("--mode is for a Nav2 map, and needs --map NAME");
    if (arguments.json && (arguments.names || arguments.watch)) {
        return bad_option(fmt::format("--json and --{} are two forms of output: give one of them",
                                      arguments.names ? "names" : "watch"));
    }
    return {};
}

}  // namespace durability::ctl
