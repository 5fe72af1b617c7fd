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
          sibling_readers(2 * handover_window),
          peer_decision(handover_window) {}

    // For a live writer to respond: to a probe, to a restarted daemon, or with its history to a
    // late reader. Duplicates; living_writer_test and restart_test.
    Duration writer_answer;
    // For the other readers of a Cyclone DDS process. Duplicates; same_process_test.
    Duration sibling_readers;
    // For another daemon to serve a reader that is left to it. Loss; several_daemons_test.
    Duration peer_decision;

    // For a new writer to discover its readers, before an acknowledgement lets it exit.
    // Duplicates; absence_test.
    static constexpr Duration first_acknowledgement = Milliseconds{300};
    // For a participant to answer a probe. Duplicates; random_test.
    static constexpr Duration probe_answer = Milliseconds{50};
    // For a probe and its answer to cross a slow link, which may fail behind them. Loss; the
    // scenario outage-begins-behind-an-answer.
    static constexpr Duration round_trip = Milliseconds{100};
    // For any answer, before a participant counts as unreachable. Also the longest time from a
    // write to the probe of its readers. Duplicates; no_harm_test.
    static constexpr Duration unreachable = Milliseconds{800};
    // For the endpoints of two participants that know each other to match and exchange a small
    // history, while both answer every probe. That includes one retry, which Cyclone DDS makes
    // after 100 ms. Loss; living_writer_test.
    static constexpr Duration endpoint_discovery = Milliseconds{200};
    // For a matched reader's first HEARTBEAT and NACK. Cyclone DDS drops samples until then, and
    // takes up to 100 ms for each step. Loss; no_harm_test, with stock peers.
    static constexpr Duration first_repair = Milliseconds{400};
    // A writer may take this many times as long as the daemon to discover a reader.
    static constexpr int discovery_margin = 8;
    // For a process that knows a writer of another type id to look that type up and match. That
    // includes a second ACKNACK, which Cyclone DDS sends after 1 s. A history without an assignable
    // type's samples; the interop test "a reader of a changed type".
    static constexpr Duration type_agreement = Milliseconds{2'000};
    // For a participant that has just started to create its writers. An old value after a new
    // one; no_harm_test.
    static constexpr Duration newcomer_writers = Milliseconds{100};
    // For the periodic announcement or HEARTBEAT of Fast DDS, every 3 s. Operations before their
    // values, or an old value after a link returns; robot_days_test.
    static constexpr Duration periodic_repair = Milliseconds{4'000};
    // For Cyclone DDS to repeat its answer to a new participant, which it does for 3 s. A false
    // loss after a restart; the interop test "a restart of the daemon raises no false alarm".
    static constexpr Duration repeated_answers = Milliseconds{3'300};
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
    // For the participants of another host to answer announcements, also through Wi-Fi, which
    // delays multicast by up to 300 ms. An old value before theirs; mapping_day_test, as the next.
    static constexpr Duration host_answer = Milliseconds{500};
    // For a publisher of a kept map to go from its creation to its first map, as a lifecycle node
    // does when it is activated. The old map first.
    static constexpr Duration first_map = Milliseconds{10'000};
    // For a process that vanished to return. Duplicates; absence_test.
    static constexpr Duration lost_process = std::chrono::hours{24};

    // For the next process of a launch to start, where no process group tells. Cover that outlasts
    // its launch; launch_test, as the next three.
    static constexpr Duration launch_spread = Milliseconds{4'000};
    // For the last process of a launch to end after the first, and for a process to end after its
    // goodbye. `ros2 launch` waits this long after SIGINT. Cover for a node that is slow to stop.
    static constexpr Duration launch_shutdown = Milliseconds{5'000};
    // For the exit status of a process whose port has closed, which the kernel gives when the
    // parent has reaped it. Cover for a node that was stopped; process_end_test.
    static constexpr Duration exit_status = Milliseconds{500};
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
