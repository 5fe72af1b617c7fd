// The configuration as values, every default visible. How it is written in YAML:
// durabilityd.yaml(5).
//
// A program that uses the members of the last release keeps compiling. New members are appended to
// a struct, so that positional initializers keep their meaning.
#pragma once

#include "durability/contract.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace durability {

// Every limit: finite by default, refuses before anything changes (semantics.md, section 11).
struct Limits {
    std::uint64_t remote_participants{1'000};
    std::uint64_t remote_writers{20'000};
    std::uint64_t remote_readers{20'000};
    std::uint64_t served_groups{5'000};
    std::uint64_t matches{100'000};
    std::uint64_t partitions_per_endpoint{64};
    std::uint64_t sample_size{640ULL << 20U};
    std::uint64_t buffers{1'280ULL << 20U};  // for samples that are not yet whole or in order
    std::uint64_t coherent_sets{1'000};      // being received at once
    std::uint64_t uncommitted_bytes{64ULL << 20U};  // received and waiting for the disk
    std::uint64_t total_samples{10'000'000};
    std::uint64_t total_bytes_disk{16ULL << 30U};
    std::uint64_t reserve_disk{128ULL << 20U};  // left to others on the file system of the store
    std::uint64_t total_bytes_memory{256ULL << 20U};
    std::uint64_t retired_writers{10'000};
    std::uint64_t lost_processes{20'000};
    std::uint64_t type_lookups{4'096};        // types being asked for at once
    std::uint64_t type_bytes{256ULL << 10U};  // of the descriptions of a topic's type
    std::uint64_t open_files{4096};

    // Of DDS Security: durabilityd-security(7).
    std::uint64_t handshakes{64};        // in progress at once, for each participant of the daemon
    std::uint64_t grants{32'768};        // grants, rules and expressions in one signed document
    std::uint64_t replay_window{1'024};  // message counts remembered for each pair of endpoints
    std::uint64_t handshake_size{1ULL << 20U};  // bytes of a peer's handshake message
};

enum class SyncPolicy : std::uint8_t {
    commit,
    interval,
    none
};
// When a sample on disk counts as safe and is acknowledged: when it is synced, or when it is
// written. Written samples are synced every `interval`, or by the kernel.
struct SyncChoice {
    SyncPolicy policy{SyncPolicy::commit};
    std::chrono::nanoseconds interval{0};  // with SyncPolicy::interval
    friend bool operator==(const SyncChoice&, const SyncChoice&) = default;
};
enum class ShutdownMode : std::uint8_t {
    stay,
    goodbye
};
enum class SpdpVendor : std::uint8_t {
    own,
    cyclonedds
};
enum class LogLevel : std::uint8_t {
    error,
    warning,
    info,
    debug,
    trace
};

// The weakest offered durability a rule serves.
enum class ServeKind : std::uint8_t {
    transient_local,
    transient,
    persistent,
    never
};
enum class StorageChoice : std::uint8_t {
    automatic,
    disk,
    memory
};
// Which end of a TRANSIENT_LOCAL publisher its samples outlive.
enum class ServeAfter : std::uint8_t {
    any_end,
    crash,          // crash cover: see durabilityd-ros2(7)
    possible_crash  // also an end whose exit status is unknown, while the publisher's launch runs
};
// For how long the samples of an ended TRANSIENT_LOCAL publisher are served.
enum class ServeUntil : std::uint8_t {
    automatic,  // as ServeAfter says
    launch_end  // after any end, while the publisher's launch runs; overrides ServeAfter
};
// The hosts whose readers are served. Containers on a bridge of this host count as local.
enum class ReaderHosts : std::uint8_t {
    all,
    local,
    none  // the topic is only stored
};
// The topics that a rule matches, beside its patterns.
enum class TopicKind : std::uint8_t {
    any,
    command  // commands and flags, by the conventions of ROS 2: see durabilityd.yaml(5)
};
// The names of the daemon's two ROS 2 nodes.
enum class RosNodeNames : std::uint8_t {
    hidden,  // begin with an underscore, and differ between hosts
    plain    // /durabilityd and /durabilityd/replay
};
// With whom the nodes' own settings let them communicate.
enum class Reach : std::uint8_t {
    all,
    subnet,  // the subnets of this host's interfaces
    host,    // this host, and the configured peers and discovery servers
    none     // only their own process
};
enum class KeyedChoice : std::uint8_t {
    automatic,
    yes,
    no
};

// As sched_setscheduler(2): SCHED_OTHER, SCHED_FIFO, SCHED_RR.
enum class ThreadPolicy : std::uint8_t {
    other,
    fifo,
    rr
};

// How one of the service's threads is scheduled. What is not set stays as it was when the service
// was started. Only in builds with DURABILITYD_RT (has_realtime(), version.hpp).
struct ThreadSettings {
    std::optional<ThreadPolicy> policy;
    std::optional<std::uint64_t> priority;  // 1 to 99, with fifo and rr
    std::vector<std::uint32_t> cpus;        // by number; empty: not set
    friend bool operator==(const ThreadSettings&, const ThreadSettings&) = default;
    [[nodiscard]] bool empty() const { return *this == ThreadSettings{}; }
};

// Which fields of a rule's contract were written; the others come from the next source in line.
struct ContractOverride {
    std::optional<ContractHistory> history;
    std::optional<std::uint64_t> depth;
    std::optional<std::uint64_t> max_samples;
    std::optional<std::uint64_t> max_instances;
    std::optional<std::uint64_t> max_samples_per_instance;
    std::optional<std::chrono::nanoseconds> cleanup_delay;
    std::optional<ContractScope> scope;
    std::optional<std::uint64_t> max_bytes;
    std::optional<std::chrono::nanoseconds> max_age;
    std::optional<ContractCleanup> cleanup{};
    friend bool operator==(const ContractOverride&, const ContractOverride&) = default;
    [[nodiscard]] bool empty() const { return *this == ContractOverride{}; }
};

inline constexpr std::uint64_t default_versions = 3;

struct TopicRule {
    std::string topic{"*"};  // globs as fnmatch(3)
    std::string type{"*"};
    std::string partition{"*"};
    ServeKind serve{ServeKind::transient};
    StorageChoice storage{StorageChoice::automatic};
    // How long the first late reader waits for a new sample before it gets one from an earlier boot
    // or, with ServeAfter::crash, from a crashed publisher.
    std::chrono::nanoseconds hold{0};
    KeyedChoice keyed{KeyedChoice::automatic};
    // Where the key is when nothing else tells: the members a sample begins with, such as "int32",
    // or "skip int32" for one that is not of the key. Empty: auto.
    std::vector<std::string> key;
    ContractOverride contract;
    std::string origin;  // file:line, for messages
    ServeAfter after{ServeAfter::any_end};
    // Whether deleting a writer that announces autodispose disposes its stored instances.
    bool autodispose{true};
    ServeUntil until{ServeUntil::automatic};
    ReaderHosts readers{ReaderHosts::all};
    // A KEEP_LAST topic on disk is acknowledged in memory, and written to the disk at most this
    // often. Zero: each sample is written.
    std::chrono::nanoseconds flush{0};
    // How many replaced states of a KEEP_LAST topic on disk are kept, besides pinned ones.
    std::uint64_t versions{default_versions};
    // Each ROS 2 node publishes its own part of the topic, which only that node replaces. The
    // scope is then ContractScope::node, whatever `contract` says.
    bool each_node{false};
    // Takes the place of default_contract.scope. The loader sets it for a rule with a ROS 2 name.
    std::optional<ContractScope> default_scope{};
    TopicKind kind{TopicKind::any};
    // A second pattern that the rule matches; empty: none. The loader sets it for `serve: never`
    // with a name that may be one of ROS 2 without its slash.
    std::string ros_alias{};
    friend bool operator==(const TopicRule&, const TopicRule&) = default;
};

// Who may take part in a domain.
struct AccessRule {
    std::optional<std::uint32_t> domain;  // nothing: all domains that have no entry of their own
    std::vector<std::string> allow;       // "10.0.0.7" or "10.0.0.0/24"; empty: everybody
    std::vector<std::string> deny;        // likewise; counts before `allow`
    std::string tag;                      // others have the same one
    friend bool operator==(const AccessRule&, const AccessRule&) = default;
};

struct Config {
    std::vector<std::uint32_t> domains{0};
    struct Network {
        std::vector<std::string> interfaces;  // names or addresses; empty: see durabilityd.yaml(5)
        bool multicast{true};
        std::vector<std::string> peers;                // "10.0.0.7" or "10.0.0.7:7410"
        std::optional<std::uint16_t> port_base{7400};  // nothing: auto
        std::vector<std::string> discovery_servers{};  // of Fast DDS: "10.0.0.7:11811"
        bool ipv6{false};                              // UDP over IPv6 beside IPv4
        Reach reach{Reach::all};
    } network;
    std::vector<AccessRule> access;
    struct Store {
        std::string directory{"/var/lib/durabilityd"};
        std::string runtime_directory{"/run/durabilityd"};
        SyncChoice sync;
    } store;
    Contract default_contract;
    std::vector<TopicRule> topics;
    ShutdownMode shutdown{ShutdownMode::stay};
    std::chrono::nanoseconds network_lease{std::chrono::seconds{30}};
    struct Replay {
        std::chrono::nanoseconds handover_window{std::chrono::seconds{2}};
        std::uint64_t max_rate{unlimited};  // bytes per second over all late readers
        std::uint64_t priority{0};          // among the daemons of a domain
    } replay;
    struct Compatibility {
        SpdpVendor spdp_vendor{SpdpVendor::own};
        bool ros_node{true};  // where ROS 2 is, the daemon appears among its nodes
        RosNodeNames ros_node_names{RosNodeNames::hidden};
    } compatibility;
    Limits limits;
    struct Threads {
        ThreadSettings loop;   // the protocol; the loop of a program that runs the service itself
        ThreadSettings store;  // one for each domain
        ThreadSettings sync;   // likewise
        ThreadSettings cleanup;
    } threads;
    struct Log {
        LogLevel level{LogLevel::info};
    } log;
    struct Metrics {
        std::string file;  // empty: none is written
    } metrics;
    struct Security {
        std::string keystore;  // of SROS 2; empty: DDS Security is off
        std::string enclave{"/durabilityd"};
    } security{};
    bool diagnostics{false};  // publish on the ROS 2 topic /diagnostics
    // The daemons that copy from each other: SEVERAL DAEMONS in durabilityd(8).
    struct Redundancy {
        std::vector<std::string> members;  // their names; this daemon's own may be among them
        std::string name;                  // of this daemon; empty: the host name
    } redundancy{};
    // Addresses and networks whose nodes may replace a kept map.
    std::vector<std::string> trusted_hosts{};
};

}  // namespace durability
