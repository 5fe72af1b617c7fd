// What a running service is doing, as values: one snapshot that `status`, `topics`, `writers`,
// `readers` and (later) metrics read. Taken on the loop thread; a copy, so nothing in it changes.
#pragma once

#include "durability/config.hpp"
#include "durability/contract.hpp"
#include "model/availability.hpp"
#include "model/backup.hpp"
#include "model/guid.hpp"
#include "model/qos.hpp"
#include "model/storage_media.hpp"
#include "model/store_health.hpp"
#include "model/topic_history.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace durability {

// Samples that a limit refused.
struct LimitCount {
    std::string limit;
    std::uint64_t samples{0};
    friend bool operator==(const LimitCount&, const LimitCount&) = default;
};

// How long something took, as metrics count it: how many took at most so long.
struct DurationHistogram {
    static constexpr std::array bounds{std::chrono::microseconds{500},
                                       std::chrono::microseconds{1'000},
                                       std::chrono::microseconds{2'500},
                                       std::chrono::microseconds{5'000},
                                       std::chrono::microseconds{10'000},
                                       std::chrono::microseconds{25'000},
                                       std::chrono::microseconds{50'000},
                                       std::chrono::microseconds{100'000},
                                       std::chrono::microseconds{250'000},
                                       std::chrono::microseconds{500'000},
                                       std::chrono::microseconds{1'000'000},
                                       std::chrono::microseconds{2'500'000},
                                       std::chrono::microseconds{10'000'000}};
    // By the first bound that is not below; the last place is for what is above all of them.
    std::array<std::uint64_t, bounds.size() + 1> counts{};
    std::chrono::nanoseconds sum{0};

    void add(std::chrono::nanoseconds took) {
        const auto* const at = std::lower_bound(bounds.begin(), bounds.end(), took);
        ++counts[static_cast<std::size_t>(at - bounds.begin())];
        sum += took;
    }
    friend bool operator==(const DurationHistogram&, const DurationHistogram&) = default;
};

// How a topic fares. The first one that holds counts. The names appear in output: never rename.
enum class TopicState : std::uint8_t {
    failed,      // the store cannot open it, and tries again
    full,        // a limit leaves no room for what is sent, or for all of it where it belongs
    degraded,    // its files do not take what is sent
    damaged,     // some of its files were damaged, and are set aside
    stalled,     // a matched writer or reader makes no progress
    incomplete,  // samples that its writers asked to keep were lost, evicted or rejected
    stored,      // kept from before; the rules in force do not serve it
    opening,
    left,  // another daemon serves its late readers
    gone,  // kept, and nobody publishes it any more
    ok,
    not_kept  // seen on the network only
};
inline constexpr std::size_t topic_state_count = 12;
[[nodiscard]] std::string_view name(TopicState state);

// Whose a writer or a reader is, as people know it. Empty where nobody said so.
struct EndpointOwner {
    std::string node;                      // of ROS 2
    std::string program;                   // the name of its process
    std::string host;                      // its name, else an address
    std::chrono::nanoseconds silence{-1};  // since it was last heard; negative: it is not there
    // How a writer ended: "exit", "crash", "lost" (on another host) or "unseen". Empty: it has not.
    std::string end{};
    std::chrono::nanoseconds ended{-1};          // since then; negative: not known
    std::chrono::nanoseconds end_time{0};        // the same since the epoch; zero: not known
    std::optional<std::uint64_t> exit_status{};  // of its process
    std::uint64_t signal{0};                     // that ended its process; 0: none, or not known
    bool is_status_unknown{false};  // its process has ended, and the kernel has not said how
    friend bool operator==(const EndpointOwner&, const EndpointOwner&) = default;
};
// "crashed 40 s ago", "failed with status 1 at 14:02 (40 s ago)". Empty for an endpoint that has
// not ended.
[[nodiscard]] std::string describe_end(const EndpointOwner& owner);
// The states that need an operator's attention.
[[nodiscard]] bool is_trouble(TopicState state);

// One served group (semantics.md, section 2). Names are raw text from the network.
struct TopicStatus {
    std::string topic;
    std::string type;
    bool keyed{false};
    std::vector<std::string> partitions;
    std::int16_t representation{0};  // 0: XCDR1, 1: XML, 2: XCDR2
    DurabilityKind durability{DurabilityKind::transient_local};
    StorageKind storage{StorageKind::disk};
    Contract contract;
    ContractSource contract_source{ContractSource::daemon_default};
    std::uint64_t retained_samples{0};
    std::uint64_t retained_bytes{0};  // payloads
    std::uint64_t disk_bytes{0};      // files, dead frames included
    std::uint64_t dead_bytes{0};      // of these, frames that are no longer retained
    std::uint64_t compacting{0};      // files that wait to be rewritten, or are
    std::uint64_t writers{0};         // known source writers, retired ones included
    std::uint64_t publishers{0};      // writers that are there now
    std::uint64_t readers{0};         // matched readers now
    std::uint64_t damaged_files{0};   // set aside
    bool synced{true};                // some of what is retained is known to be on its medium
    TopicState state{TopicState::ok};
    std::string reason;  // of the state, where there is more to say; and what helps
    std::string cure;
    std::string rule;  // file:line of the rule that decides for it; empty: none
    // Since the last publisher went; negative: one is there, or it went before the daemon came.
    std::chrono::nanoseconds unpublished{-1};
    std::uint64_t instances{0};  // of which something is retained
    // Since the start:
    std::uint64_t stored{0};      // samples
    std::uint64_t duplicates{0};  // received, and stored already
    std::uint64_t evicted{0};     // gave way to newer ones
    std::uint64_t replayed{0};    // handed to late readers, each time
    std::vector<LimitCount> refused;
    std::uint64_t resent{0};        // of `replayed`, samples that their reader may have had already
    bool crash_cover{false};        // the topic is served only after a crash of its publisher
    bool withheld{false};           // the publishers have ended, and none of their values is served
    bool is_protected{false};       // recorded under DDS Security
    bool until_launch_ends{false};  // with crash_cover: served after any end, within the launch
    bool local_readers{false};      // readers on other hosts are not served
    // Estimated bytes at the block device: since the start, and in a day at the present rate.
    std::uint64_t disk_written{0};
    std::uint64_t disk_written_per_day{0};
    std::chrono::nanoseconds flush{0};  // the rule's `flush`, where it applies; else 0
    // For a new reader on this machine, and for one that is confined to localhost.
    Availability availability{Availability::unknown};
    Availability confined_availability{Availability::unknown};
    std::chrono::nanoseconds hold_left{0};  // for which such a reader would wait for a publisher
    // How often a publisher restarts in a loop, else 0; and its node or program, if known.
    std::chrono::nanoseconds restart_period{0};
    std::string restarting{};
    StorageMedia media{};
    bool is_sent_to_fleet{false};  // durability-fleet sends its changes, a purge too
    bool is_missing{false};    // with not_kept: the rules keep the topic, but nothing was stored
    bool is_uncovered{false};  // with not_kept: `keep --after-crash` would give it crash cover
};

// One source writer of a served group.
struct WriterStatus {
    std::string topic;
    std::string type;
    Guid guid;
    EndpointOwner owner;
    bool alive{false};    // discovered and within its lease
    bool retired{false};  // gone; its history waits for cleanup_delay
    // Four marks on the way of a sample, each a sequence number: received in order; written to the
    // files; known to be on the topic's medium; acknowledged, so that the writer may forget it. The
    // last two differ where the sync policy acknowledges before the disk does.
    std::int64_t received{0};
    std::int64_t appended{0};
    std::int64_t synced{0};
    std::int64_t committed{0};
    std::uint64_t lost{0};  // numbers the writer no longer had when they were asked for
    std::uint64_t retained_samples{0};
    std::uint64_t retained_bytes{0};
    // Of a writer that has ended: whether late readers get its samples, or why not.
    bool is_served{false};
    std::string withheld{};

    // A writer that is known to have crashed is "away", although its lease has not expired.
    [[nodiscard]] std::string_view state() const {
        if (retired) return "retired";
        return alive && owner.end.empty() ? "alive" : "away";
    }
};

// Samples of the writer that a power cut would take: received and not yet on the medium. Numbers
// that need no storing are not counted where the acknowledgement has passed them.
[[nodiscard]] constexpr std::uint64_t unsynced(const WriterStatus& writer) {
    const std::int64_t done = std::max(writer.committed, writer.appended);
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, writer.received - done) +
                                      std::max<std::int64_t>(0, writer.appended - writer.synced));
}

// Samples that are kept and that a late reader is not to be sent, and why.
struct UnowedSamples {
    std::string why;
    std::uint64_t samples{0};
    friend bool operator==(const UnowedSamples&, const UnowedSamples&) = default;
};

// One remote reader that matches a served group.
struct ReaderStatus {
    std::string topic;
    std::string type;
    Guid guid;
    std::string vendor;  // "Cyclone DDS"
    EndpointOwner owner;
    DurabilityKind durability{DurabilityKind::volatile_};
    bool reliable{false};
    std::uint64_t owed{0};          // samples it was found entitled to
    std::uint64_t sent{0};          // of these, sent at least once
    std::uint64_t acknowledged{0};  // of these, acknowledged
    std::vector<UnowedSamples> not_owed;
    // "waiting", "replaying", "stalled", "complete", "unconfirmed", "incomplete" or "unserved"
    std::string state;
    std::string reason;  // what it waits for, or why it gets nothing
    std::string cure;    // what helps, where something does
    // Samples that the reader may have had already, and why the last of them were sent.
    std::uint64_t resent{0};
    std::string resend_reason;
    std::chrono::nanoseconds match_time{0};  // since 1970 UTC; zero: not reported
};

// A limit of the configuration: how much of it is used, and how often it refused something.
struct LimitStatus {
    struct Use {
        std::uint64_t now{0};
        std::uint64_t highest{0};  // since the start
        friend bool operator==(const Use&, const Use&) = default;
    };
    std::string limit;         // its option: "limits.matches"
    std::uint64_t allowed{0};  // what the configuration says
    std::optional<Use> use;    // nothing where the limit is for one thing, not for all together
    std::uint64_t refused{0};  // since the start
    friend bool operator==(const LimitStatus&, const LimitStatus&) = default;
};

// One entry of network.discovery_servers.
struct DiscoveryServerStatus {
    std::string address;            // as configured
    bool connected{false};          // the server has answered within its lease
    std::uint64_t participants{0};  // clients that the server has announced
    friend bool operator==(const DiscoveryServerStatus&, const DiscoveryServerStatus&) = default;
};

// How the store of another daemon compares with this one's.
enum class SyncState : std::uint8_t {
    unknown,
    caught_up,  // each has all that its rules keep of the other's samples
    behind,     // the other daemon is still fetching
    ahead,      // only this one is
    unreachable,
    unrelated  // it is no member, so nothing is copied
};
[[nodiscard]] std::string_view name(SyncState state);
[[nodiscard]] SyncState sync_state_named(std::string_view text);
// What follows "the daemon on HOST".
[[nodiscard]] std::string_view describe(SyncState state);

struct OtherDaemonStatus {
    std::string host;
    std::string participant;  // the prefix of its replay participant; empty: a member that is away
    std::uint64_t priority{0};
    SyncState state{SyncState::unknown};
    Duration silence{};                          // since its last announcement
    std::vector<std::string> declined_topics{};  // stored here, and not kept by its rules
    std::string name{};                          // among the members
    friend bool operator==(const OtherDaemonStatus&, const OtherDaemonStatus&) = default;
};

// Something that needs an operator's attention, and that no topic's state shows.
struct DomainConcern {
    std::string topic;  // empty: it concerns the whole domain
    std::string text;
    std::string cure;
    friend bool operator==(const DomainConcern&, const DomainConcern&) = default;
};

struct DomainStatus {
    std::uint32_t domain{0};
    GuidPrefix ingest_prefix;
    GuidPrefix replay_prefix;
    std::uint64_t participants{0};       // remote ones
    std::vector<std::string> hidden;     // what may keep others from being known, a sentence each
    std::vector<std::string> addresses;  // where others reach the daemon
    std::uint64_t unsynced{0};           // of all its writers, also of those not listed here
    std::uint64_t disk_bytes{0};         // files, of topics on disk and of the daemon's own records
    std::uint64_t memory_bytes{0};       // files of topics in memory
    std::uint64_t queue_depth{0};        // commands that wait for the store
    std::uint64_t open_files{0};         // logs
    // Since the start:
    std::uint64_t datagrams_received{0};
    std::uint64_t datagrams_sent{0};
    std::uint64_t datagrams_dropped{0};  // outgoing ones that did not fit a send buffer
    std::uint64_t malformed{0};          // datagrams that could not be read to their end
    std::uint64_t failed_syncs{0};
    std::uint64_t compactions{0};
    DurationHistogram sync_times;
    StorageMedia media{};
    std::string clock{};  // "synchronized", "unsynchronized" or "unknown"; empty: not reported
    std::vector<TopicStatus> topics;
    std::vector<TopicStatus> not_kept;  // latched topics that others publish; not all, if many
    std::vector<WriterStatus> writers;
    std::vector<ReaderStatus> readers;
    std::vector<LimitStatus> limits;
    std::vector<DiscoveryServerStatus> discovery_servers;
    std::vector<OtherDaemonStatus> other_daemons;
    std::vector<MapVersion> map_versions{};
    std::string host{};  // the name of the daemon's machine; empty: not reported
    // A sentence for each ROS 2 topic that a rule misses, because its name lacks the slash.
    std::vector<std::string> missed_names{};
    std::vector<DamagedVersion> damaged_versions{};
    std::optional<DiskSpace> disk_space{};  // nothing: not reported
    std::optional<BackupStatus> backup{};   // nothing: no fleet link has reported
    std::vector<DomainConcern> concerns{};
    // The latest that were sent samples and have gone; EndpointOwner::end_time says when.
    std::vector<ReaderStatus> departed_readers{};
};

struct ServiceStatus {
    std::string version;
    std::int64_t pid{0};
    std::chrono::nanoseconds uptime{0};
    std::string store_directory;
    std::string runtime_directory;
    std::string rules_directory;  // conf.d: files with rules may be put there
    std::string domains_origin;   // "default", "command line", or file and line
    SyncPolicy sync{SyncPolicy::commit};
    std::chrono::nanoseconds sync_interval{0};  // meaningful with SyncPolicy::interval
    std::chrono::nanoseconds network_lease{0};  // a restart must take less
    std::chrono::nanoseconds started{0};        // since 1970-01-01 UTC
    std::chrono::nanoseconds recovery{0};       // from then until everything was served
    bool config_in_force{true};                 // the configuration that was read last was taken
    std::uint64_t log_lines_dropped{0};         // since the start
    // Options that have changed in the files, and take effect at the next start: "domains".
    std::vector<std::string> restart_pending;
    struct EventCount {
        std::string event;
        std::uint64_t count{0};  // since the start, those that were held back included
        friend bool operator==(const EventCount&, const EventCount&) = default;
    };
    std::vector<EventCount> events;
    std::vector<DomainStatus> domains;
};

// What `purge` did, over one domain or several.
struct PurgeOutcome {
    std::uint64_t groups{0};   // of that topic
    std::uint64_t samples{0};  // taken out, or would be
    bool writer_known{false};  // one of the groups has samples, or numbers, of that writer
    bool keyed{false};         // one of the groups has instances
    std::uint64_t latched{0};  // samples that stay, since publishers that are there latch them
    std::uint64_t damaged_files{0};    // of that topic, before
    std::uint64_t versions{0};         // deleted, or would be
    std::uint64_t pinned_versions{0};  // of these
    std::uint64_t kept_pins{0};        // pinned versions of the topic that stay
    void add_versions(const TopicHistory& purged) {
        versions += purged.changed.size();
        for (const TopicVersion& version : purged.changed)
            pinned_versions += version.is_pinned ? 1U : 0U;
        // After a dry run the deleted versions are still listed.
        for (const TopicVersion& version : purged.versions) {
            if (version.is_pinned &&
                std::ranges::count(purged.changed, version.number, &TopicVersion::number) == 0)
                ++kept_pins;
        }
    }
    PurgeOutcome& operator+=(const PurgeOutcome& other) {
        groups += other.groups;
        samples += other.samples;
        latched += other.latched;
        versions += other.versions;
        pinned_versions += other.pinned_versions;
        kept_pins += other.kept_pins;
        damaged_files += other.damaged_files;
        writer_known = writer_known || other.writer_known;
        keyed = keyed || other.keyed;
        return *this;
    }
};

// One instance of a keyed topic of which something is retained.
struct InstanceStatus {
    std::uint32_t domain{0};
    std::string topic;
    std::string type;
    std::string key;       // for people; empty where the type of the topic is not known
    std::string key_hash;  // hexadecimal
    std::string state;  // "alive", "disposed", "no writers": as for a reader that was always there
    std::uint64_t samples{0};     // retained, with a value
    std::uint64_t operations{0};  // retained, without one
    std::vector<Guid> writers;    // of these
    std::int64_t received_ns{0};  // when the newest came
};

struct InstanceList {
    std::uint64_t groups{0};  // of that topic
    bool keyed{false};        // one of them has instances
    std::uint64_t total{0};   // however many are listed
    std::vector<InstanceStatus> instances;
    InstanceList& operator+=(const InstanceList& other) {
        groups += other.groups;
        keyed = keyed || other.keyed;
        total += other.total;
        instances.insert(instances.end(), other.instances.begin(), other.instances.end());
        return *this;
    }
};

// What `compact` began, and where it stood before.
struct CompactionOutcome {
    std::uint64_t groups{0};
    std::uint64_t files{0};  // will be rewritten or removed
    std::uint64_t disk_bytes{0};
    std::uint64_t dead_bytes{0};
    CompactionOutcome& operator+=(const CompactionOutcome& other) {
        groups += other.groups;
        files += other.files;
        disk_bytes += other.disk_bytes;
        dead_bytes += other.dead_bytes;
        return *this;
    }
};

}  // namespace durability
