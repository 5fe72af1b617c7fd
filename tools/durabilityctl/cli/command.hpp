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
    bool pinned{false};
    bool old_types{false};
    bool restart{false};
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
    bool check{false};
    bool strict{false};
    bool wide{false};
    bool prometheus{false};
    bool utc{false};
    bool until_reboot{false};
    bool until_launch_ends{false};
    bool after_crash{false};
    bool each_node{false};
    std::optional<std::chrono::nanoseconds> flush;
    std::optional<std::chrono::nanoseconds> hold;
    bool full_length{false};
    std::uint64_t kept_version{0};  // of a topic; 0: its current state
    std::string map;                // empty: not given
    std::string map_mode;           // valid for parse_map_mode(); empty: not given
    bool partial{false};
    std::optional<std::chrono::nanoseconds> timeout;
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
    std::string_view options;  // their names, with spaces between: "socket json"
    Outcome (*run)(const Arguments& arguments){nullptr};

    [[nodiscard]] bool takes(std::string_view option) const;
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
Outcome run_history(const Arguments& arguments);
Outcome run_rollback(const Arguments& arguments);
Outcome run_pin(const Arguments& arguments);
Outcome run_unpin(const Arguments& arguments);
Outcome run_exec(const Arguments& arguments);
Outcome run_sync(const Arguments& arguments);
Outcome run_remove_member(const Arguments& arguments);
Outcome run_wait(const Arguments& arguments);
Outcome run_verify(const Arguments& arguments);
Outcome run_repair(const Arguments& arguments);
Outcome run_purge(const Arguments& arguments);
Outcome run_compact(const Arguments& arguments);
Outcome run_reload(const Arguments& arguments);
Outcome run_setup(const Arguments& arguments);
Outcome run_keep(const Arguments& arguments);
Outcome run_forget(const Arguments& arguments);
Outcome run_dismiss(const Arguments& arguments);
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
