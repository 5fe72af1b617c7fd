// The timeouts that decide what a late reader gets, and when. Each comment says what the daemon
// waits for, what goes wrong when the value is too short, and which test of tests/sim shows that.
#pragma once

#include "base/time.hpp"

#include <chrono>

namespace durability::service {

struct Timing {
    using Milliseconds = std::chrono::milliseconds;

    // `handover_window` is the option replay.handover_window.
    explicit constexpr Timing(Duration handover_window)
        : writer_answer(handover_window),
          live_range(handover_window),
          returning_writers(handover_window),
          sibling_readers(2 * handover_window),
          peer_decision(handover_window) {}

    // For a writer to answer a probe. Duplicates; living_writer_test.
    Duration writer_answer;
    // For a live writer to send its own history to a late reader. Loss; random_test.
    Duration live_range;
    // After a start, for the writers of remembered participants. Duplicates; restart_test.
    Duration returning_writers;
    // For the other readers of a Cyclone DDS process. Duplicates; same_process_test.
    Duration sibling_readers;
    // For another daemon to serve a reader that is left to it. Loss; several_daemons_test.
    Duration peer_decision;

    // For a new writer to discover its readers, before an acknowledgement lets it exit.
    // Duplicates; absence_test.
    static constexpr Duration first_acknowledgement = Milliseconds{300};
    // For a writer that forgets acknowledged samples to discover a late reader. A blocked write
    // fails after 100 ms by default, so the value stays below that. Loss; living_writer_test.
    static constexpr Duration late_reader_acknowledgement = Milliseconds{80};
    // For a participant to answer a liveliness probe. Duplicates; random_test.
    static constexpr Duration probe_answer = Milliseconds{50};
    // For any answer, before a participant counts as unreachable. Also the longest time from a
    // write to the probe of its readers. Duplicates; no_harm_test.
    static constexpr Duration unreachable = Milliseconds{800};
    // For the endpoints of two participants that know each other to match and exchange a small
    // history, while both answer every probe. Loss; random_test.
    static constexpr Duration endpoint_discovery = Milliseconds{200};
    // The same on one host: one round of probes. Loss; oracle_test.
    static constexpr Duration local_discovery = Milliseconds{60};
    // For a matched reader's first HEARTBEAT and NACK. Cyclone DDS drops samples until then, and
    // takes up to 100 ms for each step. Loss; no_harm_test, with stock peers.
    static constexpr Duration first_repair = Milliseconds{400};
    // A writer may take this many times as long as the daemon to discover a reader.
    static constexpr int discovery_margin = 8;
    // For a steady writer's next sample, which makes a resend of its last one needless.
    // Duplicates; oracle_test.
    static constexpr Duration next_sample = Milliseconds{50};
    // For a participant that has just started to announce its writers. An old value after a new
    // one; no_harm_test.
    static constexpr Duration newcomer_writers = Milliseconds{100};
    // For the periodic announcement or HEARTBEAT of Fast DDS, every 3 s. Operations before their
    // values, or an old value after a link returns; robot_days_test.
    static constexpr Duration periodic_repair = Milliseconds{4'000};
    // For two applications to discover each other again after a lease expired. Loss; random_test.
    static constexpr Duration rediscovery = Milliseconds{15'000};
    // For TRANSIENT readers that one Cyclone DDS process creates together. Loss;
    // same_process_test.
    static constexpr Duration sibling_creation = Milliseconds{10};
    // For the last acknowledgements of a withdrawn topic, and between two records of a reader's
    // progress. Duplicates; reload_test.
    static constexpr Duration progress = Milliseconds{1'000};
    // For a reader to learn of the replay writer through a discovery server, unless it speaks
    // before. Loss for a best-effort reader; the interop test "a client with a best-effort reader".
    static constexpr Duration server_relay = Milliseconds{3'000};
    // For a process that vanished to return. Duplicates; absence_test.
    static constexpr Duration lost_process = std::chrono::hours{24};

    // For the next process of a launch to start, where no process group tells. Cover that outlasts
    // its launch; launch_test, as the next two.
    static constexpr Duration launch_spread = Milliseconds{4'000};
    // For a process to announce the endpoints that show whether it is one of ROS 2. A tool that
    // keeps a launch alive.
    static constexpr Duration graph_endpoints = Milliseconds{1'000};
    // For the loop's next turn, which the announcements cause every 3 s at least. After a longer
    // pause a goodbye may have been missed. No cover for a crash.
    static constexpr Duration longest_turn = Milliseconds{5'000};

    // After a start, for another daemon to answer. Duplicates; several_daemons_test, as the rest.
    static constexpr Duration peer_discovery = Milliseconds{30};
    // For a daemon that is remembered or was lost to answer.
    static constexpr Duration peer_rediscovery = Milliseconds{500};
    // For another daemon to announce its writers, and the participants that it knows.
    static constexpr Duration peer_announcement = Milliseconds{1'000};
    // A daemon announces itself at least every 3 s. After this silence it may be cut off.
    static constexpr Duration peer_silence = Milliseconds{4'000};
};

}  // namespace durability::service
