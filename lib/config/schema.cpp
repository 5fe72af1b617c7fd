#include "config/schema.hpp"

#include <algorithm>
#include <array>

namespace durability::config {
namespace {

using std::string_view;

constexpr std::array<string_view, 2> history_names{"keep_last", "keep_all"};
constexpr std::array<string_view, 3> scope_names{"topic", "writer", "node"};
constexpr std::array<string_view, 4> serve_names{
    "transient_local", "transient", "persistent", "never"};
constexpr std::array<string_view, 3> storage_names{"auto", "disk", "memory"};
constexpr std::array<string_view, 3> keyed_names{"auto", "yes", "no"};
constexpr std::array<string_view, 2> cleanup_names{"ended", "disposed"};
constexpr std::array<string_view, 3> after_names{"any_end", "crash", "possible_crash"};
constexpr std::array<string_view, 2> until_names{"auto", "launch_end"};
constexpr std::array<string_view, 3> readers_names{"all", "local", "none"};
constexpr std::array<string_view, 4> reach_names{"all", "subnet", "host", "none"};
constexpr std::array<string_view, 2> kind_names{"any", "command"};
constexpr std::array<string_view, 2> node_name_styles{"hidden", "plain"};
constexpr std::array<string_view, 2> shutdown_names{"stay", "goodbye"};
constexpr std::array<string_view, 2> vendor_names{"own", "cyclonedds"};
#ifdef DURABILITYD_RT
constexpr std::array<string_view, 3> policy_names{"other", "fifo", "rr"};
#endif
constexpr std::array<string_view, 5> level_names{"error", "warning", "info", "debug", "trace"};

constexpr std::uint64_t no_maximum = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t million = 1'000'000;
constexpr std::uint64_t kib = 1ULL << 10U;
constexpr std::uint64_t gib = 1ULL << 30U;
constexpr std::uint64_t millisecond = 1'000'000;
constexpr std::uint64_t second = 1'000'000'000;
constexpr std::uint64_t hour = 3'600 * second;

// A table is read by columns.
// clang-format off
const std::array rows{
    Option{"domains", Type::domain_list, {0, 232}, {},
           "DDS domains to serve.",
           [](Target t) -> Slot { return &t.config->domains; }},

    Option{"network.interfaces", Type::interface_list, {}, {},
           "Network interfaces to use. An empty list means all.",
           [](Target t) -> Slot { return &t.config->network.interfaces; }},
    Option{"network.multicast", Type::flag, {}, {},
           "Whether discovery uses multicast. Without multicast, list the other hosts in "
           "network.peers.",
           [](Target t) -> Slot { return &t.config->network.multicast; }},
    Option{"network.ipv6", Type::flag, {}, {},
           "Whether to use UDP over IPv6 beside IPv4.",
           [](Target t) -> Slot { return &t.config->network.ipv6; }},
    Option{"network.peers", Type::peer_list, {}, {},
           "Hosts to discover by unicast.",
           [](Target t) -> Slot { return &t.config->network.peers; }},
    Option{"network.discovery_servers", Type::peer_list, {}, {},
           "Fast DDS discovery servers whose clients are recorded and served.",
           [](Target t) -> Slot { return &t.config->network.discovery_servers; }},
    Option{"network.port_base", Type::port_or_auto, {1, 65'535}, {},
           "Port base of the RTPS port mapping. All participants must use the same one.",
           [](Target t) -> Slot { return &t.config->network.port_base; }},
    Option{"network.reach", Type::choice, {}, reach_names,
           "How far the settings of the nodes let them communicate. The daemon goes no further.",
           [](Target t) -> Slot { return &t.config->network.reach; }},

    Option{"access[].domain", Type::domain_or_all, {0, 232}, {},
           "Domain that the entry is for. With all the entry is for every domain that has no entry "
           "of its own.",
           [](Target t) -> Slot { return &t.access->domain; }, Reload::live},
    Option{"access[].allow", Type::network_list, {}, {},
           "Addresses and networks of the allowed hosts. An empty list means all.",
           [](Target t) -> Slot { return &t.access->allow; }, Reload::live},
    Option{"access[].deny", Type::network_list, {}, {},
           "Addresses and networks of the denied hosts. This list takes precedence over allow.",
           [](Target t) -> Slot { return &t.access->deny; }, Reload::live},
    Option{"access[].tag", Type::domain_tag, {}, {},
           "Domain tag. Only participants with the same tag take part.",
           [](Target t) -> Slot { return &t.access->tag; }},
    Option{"trusted_hosts", Type::network_list, {}, {},
           "Addresses and networks of the other hosts whose nodes may replace a kept map.",
           [](Target t) -> Slot { return &t.config->trusted_hosts; }, Reload::live},

    Option{"redundancy.members", Type::member_list, {}, {},
           "Names of the daemons that copy from each other. Each must name the others.",
           [](Target t) -> Slot { return &t.config->redundancy.members; }, Reload::live},
    Option{"redundancy.name", Type::member_name, {}, {},
           "Name of this daemon among the members. With auto it is the host name.",
           [](Target t) -> Slot { return &t.config->redundancy.name; }, Reload::live},

    Option{"security.keystore", Type::optional_path, {}, {},
           "SROS 2 keystore. With none, DDS Security is off.",
           [](Target t) -> Slot { return &t.config->security.keystore; }},
    Option{"security.enclave", Type::enclave_name, {}, {},
           "Enclave of the daemon in the keystore.",
           [](Target t) -> Slot { return &t.config->security.enclave; }},

    Option{"store.directory", Type::absolute_path, {}, {},
           "Directory for topics that are stored on disk.",
           [](Target t) -> Slot { return &t.config->store.directory; }},
    Option{"store.runtime_directory", Type::absolute_path, {}, {},
           "Directory for topics that are stored in memory, and for the control socket.",
           [](Target t) -> Slot { return &t.config->store.runtime_directory; }},
    Option{"store.sync", Type::sync, {millisecond, hour}, {},
           "When samples are synced to disk: at each commit, at an interval, or when the kernel "
           "decides.",
           [](Target t) -> Slot { return &t.config->store.sync; }},

    Option{"default_contract.history", Type::choice, {}, history_names,
           "Whether the last samples are kept, or all.",
           [](Target t) -> Slot { return &t.config->default_contract.history; }, Reload::live},
    Option{"default_contract.depth", Type::number, {1, 1'000 * million}, {},
           "Number of samples that keep_last keeps of each instance.",
           [](Target t) -> Slot { return &t.config->default_contract.depth; }, Reload::live},
    Option{"default_contract.max_samples", Type::count, {1, no_maximum}, {},
           "Maximum number of samples of the topic.",
           [](Target t) -> Slot { return &t.config->default_contract.max_samples; }, Reload::live},
    Option{"default_contract.max_instances", Type::count, {1, no_maximum}, {},
           "Maximum number of instances. A new instance evicts a disposed one, or else the oldest.",
           [](Target t) -> Slot { return &t.config->default_contract.max_instances; },
           Reload::live},
    Option{"default_contract.max_samples_per_instance", Type::count, {1, no_maximum}, {},
           "Maximum number of samples of an instance.",
           [](Target t) -> Slot { return &t.config->default_contract.max_samples_per_instance; },
           Reload::live},
    Option{"default_contract.cleanup_delay", Type::duration, {}, {},
           "How long samples are kept after the end of their writer or instance.",
           [](Target t) -> Slot { return &t.config->default_contract.cleanup_delay; },
           Reload::live},
    Option{"default_contract.cleanup", Type::choice, {}, cleanup_names,
           "What cleanup_delay removes.",
           [](Target t) -> Slot { return &t.config->default_contract.cleanup; }, Reload::live},
    Option{"default_contract.scope", Type::choice, {}, scope_names,
           "Whether depth and limits count for the topic, for each writer, or for each ROS 2 "
           "node.",
           [](Target t) -> Slot { return &t.config->default_contract.scope; }, Reload::live},
    Option{"default_contract.max_bytes", Type::size, {1, no_maximum}, {},
           "Maximum payload bytes of the topic.",
           [](Target t) -> Slot { return &t.config->default_contract.max_bytes; }, Reload::live},
    Option{"default_contract.max_age", Type::duration, {second, no_maximum}, {},
           "How long a sample is kept.",
           [](Target t) -> Slot { return &t.config->default_contract.max_age; }, Reload::live},

    Option{"topics[].topic", Type::topic_pattern, {}, {},
           "Name of the topic, with globs. A ROS 2 name begins with a slash.",
           [](Target t) -> Slot { return &t.rule->topic; }, Reload::live},
    Option{"topics[].type", Type::type_pattern, {}, {},
           "Name of the type, with globs. A ROS 2 name is package/msg/Type.",
           [](Target t) -> Slot { return &t.rule->type; }, Reload::live},
    Option{"topics[].kind", Type::choice, {}, kind_names,
           "Whether the rule matches any such topic, or only commands and flags.",
           [](Target t) -> Slot { return &t.rule->kind; }, Reload::live},
    Option{"topics[].partition", Type::name_pattern, {}, {},
           "Name of the partition, with globs.",
           [](Target t) -> Slot { return &t.rule->partition; }, Reload::live},
    Option{"topics[].serve", Type::choice, {}, serve_names,
           "Weakest durability that is kept.",
           [](Target t) -> Slot { return &t.rule->serve; }, Reload::live},
    Option{"topics[].storage", Type::choice, {}, storage_names,
           "Where samples are kept: with auto TRANSIENT topics in memory, and all others on "
           "disk.",
           [](Target t) -> Slot { return &t.rule->storage; }, Reload::live},
    Option{"topics[].flush", Type::duration, {0, 24 * hour}, {},
           "How often at most a KEEP_LAST topic is written to the disk. With 0 each sample is.",
           [](Target t) -> Slot { return &t.rule->flush; }, Reload::live},
    Option{"topics[].versions", Type::number, {0, 1'000}, {},
           "How many replaced states of a KEEP_LAST topic on disk are kept for a rollback.",
           [](Target t) -> Slot { return &t.rule->versions; }, Reload::live},
    Option{"topics[].after", Type::choice, {}, after_names,
           "Which end of a TRANSIENT_LOCAL publisher its samples outlive.",
           [](Target t) -> Slot { return &t.rule->after; }, Reload::live},
    Option{"topics[].until", Type::choice, {}, until_names,
           "For how long the samples of an ended TRANSIENT_LOCAL publisher are served.",
           [](Target t) -> Slot { return &t.rule->until; }, Reload::live},
    Option{"topics[].readers", Type::choice, {}, readers_names,
           "Whether readers on all hosts are served, only those on this host, or none.",
           [](Target t) -> Slot { return &t.rule->readers; }, Reload::live},
    Option{"topics[].each_node", Type::flag, {}, {},
           "Whether each ROS 2 node publishes its own part of the topic.",
           [](Target t) -> Slot { return &t.rule->each_node; }, Reload::live},
    Option{"topics[].hold", Type::duration, {0, hour}, {},
           "How long the first late reader waits for a new sample before it gets an old one.",
           [](Target t) -> Slot { return &t.rule->hold; }, Reload::live},
    Option{"topics[].autodispose", Type::flag, {}, {},
           "Whether deleting a Cyclone DDS writer with autodispose disposes its instances.",
           [](Target t) -> Slot { return &t.rule->autodispose; }, Reload::live},
    Option{"topics[].contract.history", Type::choice, {}, history_names,
           "As default_contract.history, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.history; }, Reload::live},
    Option{"topics[].contract.depth", Type::number, {1, 1'000 * million}, {},
           "As default_contract.depth, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.depth; }, Reload::live},
    Option{"topics[].contract.max_samples", Type::count, {1, no_maximum}, {},
           "As default_contract.max_samples, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.max_samples; }, Reload::live},
    Option{"topics[].contract.max_instances", Type::count, {1, no_maximum}, {},
           "As default_contract.max_instances, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.max_instances; }, Reload::live},
    Option{"topics[].contract.max_samples_per_instance", Type::count, {1, no_maximum}, {},
           "As default_contract.max_samples_per_instance, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.max_samples_per_instance; },
           Reload::live},
    Option{"topics[].contract.cleanup_delay", Type::duration, {}, {},
           "As default_contract.cleanup_delay, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.cleanup_delay; }, Reload::live},
    Option{"topics[].contract.cleanup", Type::choice, {}, cleanup_names,
           "As default_contract.cleanup, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.cleanup; }, Reload::live},
    Option{"topics[].contract.scope", Type::choice, {}, scope_names,
           "As default_contract.scope, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.scope; }, Reload::live},
    Option{"topics[].contract.max_bytes", Type::size, {1, no_maximum}, {},
           "As default_contract.max_bytes, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.max_bytes; }, Reload::live},
    Option{"topics[].contract.max_age", Type::duration, {second, no_maximum}, {},
           "As default_contract.max_age, for this rule.",
           [](Target t) -> Slot { return &t.rule->contract.max_age; }, Reload::live},
    Option{"topics[].keyed", Type::choice, {}, keyed_names,
           "Whether the topic has a key.",
           [](Target t) -> Slot { return &t.rule->keyed; }, Reload::live},
    Option{"topics[].key", Type::key_layout, {}, {},
           "Where the key is in a sample.",
           [](Target t) -> Slot { return &t.rule->key; }, Reload::live},

    Option{"shutdown", Type::choice, {}, shutdown_names,
           "Whether the daemon disposes its participants when it stops.",
           [](Target t) -> Slot { return &t.config->shutdown; }, Reload::live},
    Option{"network_lease", Type::duration, {2 * second, hour}, {},
           "Lease duration of the participants of the daemon. Peers do not notice a restart that "
           "takes less.",
           [](Target t) -> Slot { return &t.config->network_lease; }},
    Option{"replay.handover_window", Type::duration, {0, hour}, {},
           "How long after a reader appears a live writer may still send it the history.",
           [](Target t) -> Slot { return &t.config->replay.handover_window; }, Reload::live},
    Option{"replay.max_rate", Type::size, {kib, no_maximum}, {},
           "Maximum bytes per second to all late readers together.",
           [](Target t) -> Slot { return &t.config->replay.max_rate; }, Reload::live},
    Option{"replay.priority", Type::number, {0, million}, {},
           "Of several daemons the one with the highest number serves late readers.",
           [](Target t) -> Slot { return &t.config->replay.priority; }, Reload::live},
    Option{"compatibility.spdp_vendor", Type::choice, {}, vendor_names,
           "Vendor ID that the daemon announces in participant discovery.",
           [](Target t) -> Slot { return &t.config->compatibility.spdp_vendor; }},
    Option{"compatibility.ros_node", Type::flag, {}, {},
           "Whether ROS 2 shows node names for the endpoints of the daemon.",
           [](Target t) -> Slot { return &t.config->compatibility.ros_node; }},
    Option{"compatibility.ros_node_names", Type::choice, {}, node_name_styles,
           "Whether those node names are hidden and unique, or /durabilityd and "
           "/durabilityd/replay.",
           [](Target t) -> Slot { return &t.config->compatibility.ros_node_names; }},
    Option{"diagnostics", Type::flag, {}, {},
           "Whether the daemon publishes its health on the ROS 2 topic /diagnostics.",
           [](Target t) -> Slot { return &t.config->diagnostics; }},

    Option{"limits.remote_participants", Type::number, {1, million}, {},
           "Remote participants. Further ones are ignored, or replace one that never answered the "
           "daemon.",
           [](Target t) -> Slot { return &t.config->limits.remote_participants; }},
    Option{"limits.remote_writers", Type::number, {1, 10 * million}, {},
           "Remote writers. Further ones are ignored.",
           [](Target t) -> Slot { return &t.config->limits.remote_writers; }},
    Option{"limits.remote_readers", Type::number, {1, 10 * million}, {},
           "Remote readers. Further ones are ignored.",
           [](Target t) -> Slot { return &t.config->limits.remote_readers; }},
    Option{"limits.served_groups", Type::number, {1, 100'000}, {},
           "Topics that are kept, counted for each type, partition and QoS. A topic that has "
           "never had a sample gives way to one with data. Further ones wait.",
           [](Target t) -> Slot { return &t.config->limits.served_groups; }, Reload::live},
    Option{"limits.matches", Type::number, {1, 10 * million}, {},
           "Pairs of a kept topic and a reader. Further readers get no history.",
           [](Target t) -> Slot { return &t.config->limits.matches; }, Reload::live},
    Option{"limits.partitions_per_endpoint", Type::number, {1, 10'000}, {},
           "Partitions of a writer or reader. A writer or reader with more is ignored.",
           [](Target t) -> Slot { return &t.config->limits.partitions_per_endpoint; }},
    Option{"limits.sample_size", Type::size, {kib, gib}, {},
           "Bytes of a sample. A larger sample is refused.",
           [](Target t) -> Slot { return &t.config->limits.sample_size; }},
    Option{"limits.buffers", Type::size, {512 * kib, 64 * gib}, {},
           "Memory for incomplete samples: half for fragments, a quarter for samples out of "
           "order, a quarter for coherent sets. Samples that do not fit are requested again; a "
           "coherent set that does not fit is dropped.",
           [](Target t) -> Slot { return &t.config->limits.buffers; }},
    Option{"limits.coherent_sets", Type::number, {1, million}, {},
           "Coherent sets that are being received. Further ones are dropped.",
           [](Target t) -> Slot { return &t.config->limits.coherent_sets; }, Reload::live},
    Option{"limits.uncommitted_bytes", Type::size, {64 * kib, 64 * gib}, {},
           "Memory for samples that wait for the disk. At the limit, writers get backpressure.",
           [](Target t) -> Slot { return &t.config->limits.uncommitted_bytes; }},
    Option{"limits.total_samples", Type::count, {1, no_maximum}, {},
           "Samples that are kept. A sample that replaces an older one is taken; others wait.",
           [](Target t) -> Slot { return &t.config->limits.total_samples; }, Reload::live},
    Option{"limits.total_bytes_disk", Type::size, {64 * kib, no_maximum}, {},
           "Bytes of the samples that are kept on disk. A sample that replaces an older one is "
           "taken; others wait.",
           [](Target t) -> Slot { return &t.config->limits.total_bytes_disk; }, Reload::live},
    Option{"limits.reserve_disk", Type::size, {0, no_maximum}, {},
           "Bytes that stay free on the disk of store.directory. With less, the disk counts as "
           "full, and samples wait.",
           [](Target t) -> Slot { return &t.config->limits.reserve_disk; }, Reload::live},
    Option{"limits.total_bytes_memory", Type::size, {64 * kib, no_maximum}, {},
           "Bytes of the samples that are kept in memory. A sample that replaces an older one is "
           "taken; others wait. At most two thirds of the space in store.runtime_directory are "
           "used.",
           [](Target t) -> Slot { return &t.config->limits.total_bytes_memory; }, Reload::live},
    Option{"limits.retired_writers", Type::number, {1, 10 * million}, {},
           "Ended writers whose cleanup_delay is running. The samples of further ones are kept "
           "indefinitely.",
           [](Target t) -> Slot { return &t.config->limits.retired_writers; }, Reload::live},
    Option{"limits.lost_processes", Type::number, {1, 10 * million}, {},
           "Processes that were lost and are remembered for a day. The oldest one is forgotten; "
           "its readers get everything again when they come back.",
           [](Target t) -> Slot { return &t.config->limits.lost_processes; }, Reload::live},
    Option{"limits.type_lookups", Type::number, {1, million}, {},
           "Pending TypeLookup requests. Further types count as unknown.",
           [](Target t) -> Slot { return &t.config->limits.type_lookups; }},
    Option{"limits.type_bytes", Type::size, {kib, 512 * kib}, {},
           "Bytes of the description of a type. A type with a larger one counts as unknown.",
           [](Target t) -> Slot { return &t.config->limits.type_bytes; }, Reload::live},
    Option{"limits.open_files", Type::number, {16, million}, {},
           "Log files that are open. Others are opened when they are needed.",
           [](Target t) -> Slot { return &t.config->limits.open_files; }},
    Option{"limits.handshakes", Type::number, {2, 100'000}, {},
           "DDS Security handshakes in progress, at most half of them with one address. A further "
           "participant is refused until its next announcement; those in progress go on.",
           [](Target t) -> Slot { return &t.config->limits.handshakes; }},
    Option{"limits.handshake_size", Type::size, {kib, 16 * kib * kib}, {},
           "Bytes of a handshake message, which holds the peer's certificate and signed "
           "permissions. A peer with a larger one is refused.",
           [](Target t) -> Slot { return &t.config->limits.handshake_size; }},
    Option{"limits.grants", Type::number, {1, million}, {},
           "Grants, rules and expressions in a governance or permissions document. A document "
           "with more is refused whole.",
           [](Target t) -> Slot { return &t.config->limits.grants; }},
    Option{"limits.replay_window", Type::number, {1, 65'536}, {},
           "HEARTBEAT and ACKNACK counts that are remembered for each pair of secured endpoints. "
           "An older message is dropped and counted, and renews no lease.",
           [](Target t) -> Slot { return &t.config->limits.replay_window; }},

#ifdef DURABILITYD_RT
    Option{"threads.loop.policy", Type::choice, {}, policy_names,
           "Scheduling policy of the loop.",
           [](Target t) -> Slot { return &t.config->threads.loop.policy; }},
    Option{"threads.loop.priority", Type::number, {1, 99}, {},
           "Priority of the loop, with fifo and rr.",
           [](Target t) -> Slot { return &t.config->threads.loop.priority; }},
    Option{"threads.loop.cpus", Type::cpu_list, {0, 1'023}, {},
           "Processors of the loop, by number.",
           [](Target t) -> Slot { return &t.config->threads.loop.cpus; }},
    Option{"threads.store.policy", Type::choice, {}, policy_names,
           "Scheduling policy of the store threads.",
           [](Target t) -> Slot { return &t.config->threads.store.policy; }},
    Option{"threads.store.priority", Type::number, {1, 99}, {},
           "Priority of the store threads, with fifo and rr.",
           [](Target t) -> Slot { return &t.config->threads.store.priority; }},
    Option{"threads.store.cpus", Type::cpu_list, {0, 1'023}, {},
           "Processors of the store threads, by number.",
           [](Target t) -> Slot { return &t.config->threads.store.cpus; }},
    Option{"threads.sync.policy", Type::choice, {}, policy_names,
           "Scheduling policy of the sync threads.",
           [](Target t) -> Slot { return &t.config->threads.sync.policy; }},
    Option{"threads.sync.priority", Type::number, {1, 99}, {},
           "Priority of the sync threads, with fifo and rr.",
           [](Target t) -> Slot { return &t.config->threads.sync.priority; }},
    Option{"threads.sync.cpus", Type::cpu_list, {0, 1'023}, {},
           "Processors of the sync threads, by number.",
           [](Target t) -> Slot { return &t.config->threads.sync.cpus; }},
    Option{"threads.cleanup.policy", Type::choice, {}, policy_names,
           "Scheduling policy of the clean-up thread.",
           [](Target t) -> Slot { return &t.config->threads.cleanup.policy; }},
    Option{"threads.cleanup.priority", Type::number, {1, 99}, {},
           "Priority of the clean-up thread, with fifo and rr.",
           [](Target t) -> Slot { return &t.config->threads.cleanup.priority; }},
    Option{"threads.cleanup.cpus", Type::cpu_list, {0, 1'023}, {},
           "Processors of the clean-up thread, by number.",
           [](Target t) -> Slot { return &t.config->threads.cleanup.cpus; }},
#endif

    Option{"log.level", Type::choice, {}, level_names,
           "Least severe messages that are written.",
           [](Target t) -> Slot { return &t.config->log.level; }, Reload::live},

    Option{"metrics.file", Type::optional_path, {}, {},
           "File for metrics in the text format of Prometheus.",
           [](Target t) -> Slot { return &t.config->metrics.file; }},
};
// clang-format on

}  // namespace

std::span<const Option> options() {
    return rows;
}

const Option* find_option(std::string_view path) {
    const auto found = std::find_if(
        rows.begin(), rows.end(), [path](const Option& option) { return option.path == path; });
    return found == rows.end() ? nullptr : &*found;
}

std::string_view list_of(const Option& option) {
    const auto end = option.path.find("[]");
    return end == std::string_view::npos ? std::string_view() : option.path.substr(0, end);
}

bool is_section(std::string_view path) {
    return !names_below(path).empty();
}

std::vector<std::string_view> names_below(std::string_view section) {
    std::vector<std::string_view> names;
    for (const Option& option : rows) {
        std::string_view rest = option.path;
        if (!section.empty()) {
            const bool below = rest.size() > section.size() &&
                               rest.substr(0, section.size()) == section &&
                               rest[section.size()] == '.';
            if (!below) continue;
            rest.remove_prefix(section.size() + 1);
        }
        const auto name = rest.substr(0, rest.find_first_of(".["));
        if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
    return names;
}

}  // namespace durability::config
