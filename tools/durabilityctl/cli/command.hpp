// The commands of durabilityctl as a table: help, parsing and completion walk it. One file for
// each.
#pragma once

#include "durability/error.hpp"
#include "model/sample.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace durability::ctl {

// Options that a command may take; a bit each.
enum class Takes : std::uint32_t {
    nothing = 0,
    socket = 1U << 0U,           // --socket PATH
    state_dir = 1U << 1U,        // --state-dir DIR
    json = 1U << 2U,             // --json
    names = 1U << 3U,            // --names
    goodbye = 1U << 4U,          // --goodbye
    payload = 1U << 5U,          // --payload none|hex
    domain = 1U << 6U,           // --domain N
    writer = 1U << 7U,           // --writer GUID
    instance = 1U << 8U,         // --instance KEYHASH
    progress = 1U << 9U,         // --progress
    dry_run = 1U << 10U,         // --dry-run
    related = 1U << 11U,         // --related GUID[:NUMBER]
    follow = 1U << 12U,          // --follow
    since = 1U << 13U,           // --since TIME
    event = 1U << 14U,           // --event NAME
    topic = 1U << 15U,           // --topic TOPIC
    watch = 1U << 16U,           // --watch
    format = 1U << 17U,          // --format openmetrics|prometheus
    utc = 1U << 18U,             // --utc
    until_reboot = 1U << 19U,    // --until-reboot
    full_length = 1U << 20U,     // --full-length
    wide = 1U << 21U,            // --wide
    yes = 1U << 22U,             // --yes
    listen = 1U << 23U,          // --listen ADDRESS[:PORT]
    config = 1U << 24U,          // --config FILE
    at = 1U << 25U,              // --at TIME
    bag = 1U << 26U,             // --bag DIR
    force = 1U << 27U,           // --force
    show_protected = 1U << 28U,  // --show-protected
    until_launch_ends = 1U << 29U,  // --until-launch-ends
    flush = 1U << 30U,              // --flush DURATION
};
[[nodiscard]] constexpr Takes operator|(Takes a, Takes b) {
    return static_cast<Takes>(static_cast<std::uint32_t>(a) | static_cast<std::uint32_t>(b));
}
[[nodiscard]] constexpr bool takes(Takes set, Takes option) {
    return (static_cast<std::uint32_t>(set) & static_cast<std::uint32_t>(option)) != 0;
}

// What was typed, checked against the table.
struct Arguments {
    std::string command;
    std::vector<std::string> words;  // after the command
    std::string socket;              // empty: that of the configuration
    std::string state_dir;           // empty: not given
    bool json{false};
    bool names{false};
    bool goodbye{false};
    bool payload{true};
    std::int64_t domain{-1};  // -1: all
    std::optional<Guid> writer;
    std::optional<KeyHash> instance;
    // Samples that name this one, or one of this writer, as their request.
    std::optional<Guid> related_writer;
    std::optional<SequenceNumber> related_number;
    bool progress{false};
    bool dry_run{false};
    bool yes{false};
    bool follow{false};
    std::optional<std::int64_t> since_ns;  // since 1970 UTC
    std::string event;                     // empty: every kind
    std::vector<std::string> topics;       // empty: all
    std::string at;                        // valid for parse_moment(); empty: not given
    std::string bag;                       // empty: not given
    bool force{false};
    bool show_protected{false};
    std::string listen;       // empty: not given
    std::string config_file;  // empty: not given
    bool watch{false};
    bool wide{false};
    bool prometheus{false};
    bool utc{false};
    bool until_reboot{false};
    bool until_launch_ends{false};
    std::optional<std::chrono::nanoseconds> flush;
    bool full_length{false};
    bool help{false};
    bool version{false};
};

// What a command did: the exit status with text already printed, or an error for main to print.
using Outcome = Result<int>;

struct Command {
    std::string_view group;  // its heading in --help
    std::string_view name;
    std::string_view words;  // "[TOPIC]"; for the synopsis
    std::string_view help;   // one sentence
    std::size_t min_words{0};
    std::size_t max_words{0};
    Takes options{Takes::nothing};
    Outcome (*run)(const Arguments& arguments){nullptr};
};

[[nodiscard]] std::span<const Command> commands();
[[nodiscard]] const Command* find_command(std::string_view name);

// Runs it, with every form of the topic's name until one is found.
[[nodiscard]] Outcome run_command(const Command& command, const Arguments& arguments);

Outcome run_status(const Arguments& arguments);
Outcome run_topics(const Arguments& arguments);
Outcome run_writers(const Arguments& arguments);
Outcome run_readers(const Arguments& arguments);
Outcome run_limits(const Arguments& arguments);
Outcome run_explain(const Arguments& arguments);
Outcome run_events(const Arguments& arguments);
Outcome run_instances(const Arguments& arguments);
Outcome run_echo(const Arguments& arguments);
Outcome run_dump(const Arguments& arguments);
Outcome run_export(const Arguments& arguments);
Outcome run_import(const Arguments& arguments);
Outcome run_play(const Arguments& arguments);
Outcome run_verify(const Arguments& arguments);
Outcome run_repair(const Arguments& arguments);
Outcome run_purge(const Arguments& arguments);
Outcome run_compact(const Arguments& arguments);
Outcome run_reload(const Arguments& arguments);
Outcome run_setup(const Arguments& arguments);
Outcome run_keep(const Arguments& arguments);
Outcome run_forget(const Arguments& arguments);
Outcome run_adopt(const Arguments& arguments);
Outcome run_stop(const Arguments& arguments);
Outcome run_show(const Arguments& arguments);
Outcome run_metrics(const Arguments& arguments);
Outcome run_top(const Arguments& arguments);
Outcome run_web(const Arguments& arguments);

// The error is a sentence for the user; the exit status is then 64.
[[nodiscard]] Result<Arguments> parse_arguments(int argc, const char* const* argv);
[[nodiscard]] std::string help_text();
[[nodiscard]] std::string help_text(const Command& command);

}  // namespace durability::ctl
