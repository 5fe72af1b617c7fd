// The steps of the scenarios about a late reader's final state.
#pragma once

#include "interop/harness.hpp"

#include <map>

namespace durability::interop::state {

using Peer = std::unique_ptr<test::Process>;
using Values = std::vector<std::uint32_t>;

[[nodiscard]] Words operator+(Words first, const Words& second);

// What a subscriber has taken. A sample's value is its number.
struct Taken {
    std::map<std::uint32_t, Values> values;  // by key, in order of arrival
    // Each key with its last value and, unless alive, its state: "1=20 2=11,disposed".
    std::string table;
};
[[nodiscard]] Taken taken_by(const test::Process& subscriber);
void await_value(const test::Process& reader, std::uint32_t key, std::uint32_t value);

// Starts a publisher, and returns when its samples are acknowledged.
[[nodiscard]] Peer publish(const World& world, Vendor vendor, const Words& options);
// Runs more operations, and returns when they are acknowledged.
void operate(test::Process& publisher, const std::string& ops);
// The same, but returns when they are written.
void write_unacknowledged(test::Process& publisher, const std::string& ops);
// Ends a publisher, and waits until the daemon knows of no live writer of the topic.
void end_last_writer(const World& world,
                     test::Process& publisher,
                     const std::string& topic,
                     Fate fate = Fate::ended);

// Starts a TRANSIENT_LOCAL subscriber that stays until it is told to exit.
[[nodiscard]] Peer join(const World& world,
                        Vendor vendor,
                        const std::string& topic,
                        const Words& options = {});
// Ends the topic's only subscriber once the daemon has nothing more to send to it.
[[nodiscard]] Taken leave_when_served(const World& world,
                                      test::Process& subscriber,
                                      const std::string& topic);
// A subscriber of each vendor joins, one after the other, and must end with this table.
void check_late_readers(const World& world,
                        const std::string& topic,
                        const Words& options,
                        const std::string& table);

// The output of a durabilityctl command must come to contain every one of `parts`.
void check_output(const World& world, const Words& command, const Words& parts);
// The daemon must log the event, with every one of `parts`.
void check_event(const World& world, const std::string& event, const Words& parts);

}  // namespace durability::interop::state
