// A story as data: what the programs of a typical application and the daemon do, step by step.
#pragma once

#include "oracle/scenario.hpp"

#include <string>

namespace stories {

enum class Plot : std::uint8_t {
    settings,
    alarms,
    order_log,
    hot_standby,
    rolling_restart
};
inline constexpr std::uint64_t plot_count = 5;

// The liveliness lease of the writers and readers of an EXCLUSIVE topic.
inline constexpr std::chrono::milliseconds liveliness_lease{2'000};

// A writer works through its actions on its own, so the steps up to `await_writer` race with them.
enum class Action : std::uint8_t {
    start_writer,  // it first waits for the service
    find_service,  // a running writer waits for the service again
    meet_readers,  // until the writer has matched the running readers
    operate,       // the subject is an operation
    store,         // the writer waits until its samples are stored
    exit_writer,
    await_writer,
    crash_writer,
    start_reader,
    exit_reader,
    check,  // each running reader must reach the right state
    // The subject of these is a daemon: 0, or 1 on the second host.
    stop_daemon,
    kill_daemon,
    reboot_host,   // the stopped daemon loses its memory folder
    replace_host,  // and its disk
    sync_daemon,   // as durabilityd(8) advises before a reboot
    start_daemon,
    purge  // an injected fault: the store loses the topic
};

struct Step {
    Action action{};
    std::size_t subject{0};
    std::chrono::milliseconds pause{0};  // before the action
};

struct Story {
    Plot plot{};
    oracle::Scenario scenario;  // topic, endpoints and operations; it has no steps
    std::vector<Step> steps;    // the daemon runs before the first, and a check follows the last
    // False: the control experiment, in which writers wait for the running readers instead.
    bool has_daemon{true};
    bool has_two_daemons{false};
    std::size_t copies{1};  // the daemons that writers wait for

    [[nodiscard]] bool is_log() const { return scenario.topic.depth == oracle::keep_all; }
};

// Consecutive seeds take turns with the plots.
[[nodiscard]] Story generate(std::uint64_t seed, bool has_two_daemons = false);

[[nodiscard]] std::string title(const Story& story);
[[nodiscard]] std::string describe(const Story& story, const Step& step);

}  // namespace stories
