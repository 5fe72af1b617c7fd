// A scenario on one topic as data: its QoS, its writers and readers, and what happens when.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace oracle {

using Time = std::chrono::microseconds;  // since the start of the scenario
inline constexpr Time never = std::chrono::hours{1'000};
inline constexpr int keep_all = 0;  // as a depth

enum class Vendor : std::uint8_t {
    cyclone,
    fast_dds
};
enum class Durability : std::uint8_t {
    volatile_kind,
    transient_local,
    transient,
    persistent
};
enum class Partitions : std::uint8_t {
    none,
    first,   // p1
    second,  // p2
    both,
    wildcard  // p*, for writers only
};
enum class Network : std::uint8_t {
    clean,
    lossy,
    reordering,
    two_hosts  // the daemon is on the first host
};

// On the second of two hosts, or else on a host of its own.
enum class SecondDaemon : std::uint8_t {
    none,
    standby,
    preferred
};

struct Topic {
    int keys{0};   // 0: the type has no key
    int depth{1};  // of the contract
    // A rule sets the contract and keeps TRANSIENT_LOCAL writers. Otherwise writers announce it.
    bool has_rule{false};
    bool has_writer_scope{false};
    bool is_exclusive{false};
    bool is_by_source{false};
    bool has_versions{false};  // a ROS 2 topic whose endpoints announce a type hash
    bool is_on_disk{false};    // by a rule, also for TRANSIENT writers
    bool operator==(const Topic&) const = default;
};

// Each endpoint has a process of its own, unless `process` is set.
struct Endpoint {
    Vendor vendor{Vendor::cyclone};
    Durability durability{Durability::transient_local};
    int depth{1};
    Partitions partitions{Partitions::none};
    int version{0};
    bool is_remote{false};  // on the second host
    // Of a reader that joins a process: the first reader there.
    std::optional<std::size_t> process{};
    bool operator==(const Endpoint&) const = default;
};

struct Writer : Endpoint {
    int strength{0};
    Time lifespan{never};
    bool autodispose{false};
    // The first writer of those that are restarts of one program. With Fast DDS they share a
    // persistence GUID.
    std::size_t program{0};
    // The writer whose database this one starts with.
    std::optional<std::size_t> database{};

    // It keeps nothing for late readers.
    [[nodiscard]] bool forgets_acknowledged() const {
        return vendor == Vendor::cyclone && durability >= Durability::transient;
    }
    [[nodiscard]] bool has_persistence_guid() const {
        return vendor == Vendor::fast_dds && durability >= Durability::transient;
    }
    bool operator==(const Writer&) const = default;
};
using Reader = Endpoint;

enum class Change : std::uint8_t {
    write,
    dispose,
    unregister  // with autodispose it also disposes
};

// Operations are numbered in the order in which they are written.
struct Operation {
    std::size_t writer{0};
    Change change{Change::write};
    int key{0};
    bool operator==(const Operation&) const = default;
};

enum class Action : std::uint8_t {
    operate,  // the subject is an operation
    start_writer,
    delete_writer,
    crash_writer,
    start_reader,
    stop_daemon,  // the subject is 1 for the second daemon
    kill_daemon,
    start_daemon,
    drop_link,
    restore_link,
    cut_power,       // of a daemon that has its host to itself
    remove_daemon,   // the second daemon is killed, and never returns
    reload,          // changes the rule of another topic
    withdraw_topic,  // a reload takes the topic out of the rules
    restore_topic
};

struct Step {
    Time at{};
    Action action{};
    std::size_t subject{0};
    bool operator==(const Step&) const = default;
};

struct Scenario {
    std::uint64_t seed{0};  // also decides which packets the network loses or delays
    Topic topic;
    Network network{Network::clean};
    Time link_delay{500};
    bool is_secured{false};
    SecondDaemon second_daemon{SecondDaemon::none};
    std::vector<Writer> writers;
    std::vector<Reader> readers;
    std::vector<Operation> operations;
    std::vector<Step> steps;  // in the order of time; the daemon runs before the first
    Time until{};  // the simulator waits at least until then, before it lets everything settle
    bool operator==(const Scenario&) const = default;
};

}  // namespace oracle
