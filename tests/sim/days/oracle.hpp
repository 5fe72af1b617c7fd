// Judges a day by the rules of durabilityd-guarantees(7). The oracle knows the plan
// and what subscribers received with and without daemons, and nothing of a daemon's state.
#pragma once

#include "sim/days/player.hpp"
#include "sim/days/timeline.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace durability::test::days {

// What the daemons' rules ask for, on every topic.
enum class Rules : std::uint8_t {
    crash_cover,
    keep  // as `durabilityctl keep` does
};

enum class Fault : std::uint8_t {
    changed,  // the messages that came from applications differ between the runs
    // An extra message has the first of these faults that applies.
    invented,       // nobody published it on this topic
    to_volatile,    // H1
    bridged,        // H3: the subscriber could not have discovered the publisher
    of_tool,        // a tool published it
    of_command,     // the topic is a command
    without_crash,  // its publisher is alive, or exited cleanly
    of_ended_launch,
    node_is_back,   // with its publisher
    to_other_host,  // on a topic that may be a command
    not_covered,    // its publisher was volatile, or had no daemon on its host
    not_last,       // its publisher had evicted it
    duplicate,
    outdated,    // H2: the subscriber had received a newer value
    superseded,  // H2: a live publisher on the same host had a value
    premature,   // a live publisher on the same host had no map yet, and got no time for one
    stale_end,  // the subscriber ends with an outdated value, and the daemon had time to correct it
    // A late subscriber did not get a value that was due.
    missing,
    // The limits that section 12 of lib/semantics.md lists. The daemon has no evidence against
    // these.
    across_outage,  // the link was down while the publisher lived
    resent,         // a duplicate on a kept topic, or for a subscriber out of the daemon's reach
    followed_up,    // a live publisher's value, sent again behind an older one of the daemon
    tool_left,      // as `changed`, but a waiting tool took the daemon for its subscriber
    unseen_newer,   // as `outdated`, but the newer value could not have reached the daemon
    unseen_end,     // as `stale_end`, but the newer value never reached the daemon
    // As either, but an outage hid the older value and its writer's clock from the daemon until it
    // had the newer one, and the daemon has reported that.
    unverified_order,
    // As `to_volatile`, but a replay to another subscriber of the Cyclone DDS process was sent
    // before the daemon could know of this one, and the daemon has reported that.
    overheard,
    // As either, but two hosts published the two values within 100 ms.
    concurrent
};
[[nodiscard]] constexpr bool is_known_limit(Fault fault) {
    return fault > Fault::missing;
}

struct Finding {
    Fault fault{};
    std::size_t subscriber{0};
    RosMessage message;  // for Fault::changed, the first one that differs
};

// The last value of a crashed publisher, or some of its frames, that a late subscriber must get.
struct DueValue {
    std::size_t subscriber{0};
    RosMessage message;
    Duration deadline{};
};

[[nodiscard]] std::vector<DueValue> due_values(const Plan& plan,
                                               const Timeline& timeline,
                                               Rules rules = Rules::crash_cover);
[[nodiscard]] std::vector<Finding> judge(const Plan& plan,
                                         const Trace& without,
                                         const Trace& with,
                                         Rules rules = Rules::crash_cover);

}  // namespace durability::test::days
