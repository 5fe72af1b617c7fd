// The JSON of the reply to `status`, `topics`, `writers`, `readers` and `limits`.
#include "control/commands.hpp"
#include "control/shared_fields.hpp"

#include <algorithm>
#include <array>

namespace durability::control {
namespace {

void count_or_unlimited(const Visitor& v, std::uint64_t& count) {
    v.assume(count, unlimited);
    fields(v.lenient(), count);
    if (count == unlimited) v.set("unlimited");
}

void delay_or_infinite(const Visitor& v, Duration& delay) {
    v.assume(delay, Duration::max());
    fields(v.lenient(), delay);
    if (delay == Duration::max()) v.set("infinite");
}

// An object with a member for each limit.
void counts_by_limit(const Visitor& v, std::vector<LimitCount>& counts) {
    v.set(Json::object());
    for (const auto& member : v.json().items())
        counts.push_back({member.key()});
    for (LimitCount& count : counts)
        v.field(count.limit.c_str(), count.samples);
}

}  // namespace

void fields(const Visitor& v, Guid& guid) {
    if (const auto text = v.text(to_string(guid))) guid = parse_guid(*text).value_or(unknown_guid);
}

static void fields(const Visitor& v, GuidPrefix& prefix) {
    if (const auto text = v.text(to_string(prefix)))
        prefix = parse_guid(*text + ":00000000").value_or(unknown_guid).prefix;
}

void fields(const Visitor& v, DurabilityKind& kind) {
    enum_up_to<DurabilityKind::persistent>(v, kind);
}

static void fields(const Visitor& v, Availability& availability) {
    if (const auto text = v.text(name(availability))) availability = availability_named(*text);
}

static void fields(const Visitor& v, SyncPolicy& policy) {
    v.word(policy, std::to_array<std::string_view>({"commit", "interval", "none"}));
}

static void fields(const Visitor& v, Contract& contract) {
    v.field("history", contract.history, enum_up_to<ContractHistory::keep_all>);
    v.field("depth", contract.depth);
    v.field("max_samples", contract.max_samples, count_or_unlimited);
    v.field("max_instances", contract.max_instances, count_or_unlimited);
    v.field("max_samples_per_instance", contract.max_samples_per_instance, count_or_unlimited);
    v.field("cleanup_delay_ns", contract.cleanup_delay, delay_or_infinite);
    v.field("scope", contract.scope, enum_up_to<ContractScope::node>);
    v.field("max_bytes", contract.max_bytes, count_or_unlimited);
    v.field("max_age_ns", contract.max_age, delay_or_infinite);
    v.field("cleanup", contract.cleanup, enum_up_to<ContractCleanup::disposed>);
}

static void fields(const Visitor& v, StorageMedia& media) {
    v.optional("store_in_memory", media.is_store_in_memory);
    v.optional("runtime_on_disk", media.is_runtime_on_disk);
}

void fields(const Visitor& v, EndpointOwner& owner) {
    v.optional_name("node", owner.node);
    v.optional_name("program", owner.program);
    v.optional_name("host", owner.host);
    v.field_if(owner.silence.count() >= 0, "silence_ns", owner.silence);
    v.optional_name("end", owner.end);
    v.field_if(owner.ended.count() >= 0, "ended_ns", owner.ended);
    v.optional("end_time_ns", owner.end_time);
    v.optional("exit_status", owner.exit_status);
    v.optional("signal", owner.signal);
    v.optional("status_unknown", owner.is_status_unknown);
}

void fields(const Visitor& v, TopicStatus& topic, std::uint32_t domain) {
    v.output("domain", domain);
    v.name("topic", topic.topic);
    v.name("type", topic.type);
    v.field("keyed", topic.keyed);
    v.field("partitions", topic.partitions, names_in("name"));
    v.field("representation", topic.representation);
    v.assume(topic.durability, DurabilityKind::volatile_);
    v.field("durability", topic.durability);
    v.field("storage", topic.storage, enum_up_to<StorageKind::memory>);
    v.assume(topic.contract, {.max_samples = unlimited, .max_instances = unlimited});
    v.field("contract", topic.contract);
    v.field("contract_source", topic.contract_source, enum_up_to<ContractSource::daemon_default>);
    v.field("retained_samples", topic.retained_samples);
    v.field("retained_bytes", topic.retained_bytes);
    v.field("disk_bytes", topic.disk_bytes);
    v.field("dead_bytes", topic.dead_bytes);
    v.field("disk_written_bytes", topic.disk_written);
    v.field("disk_written_bytes_per_day", topic.disk_written_per_day);
    v.field_if(topic.flush.count() > 0, "flush_ns", topic.flush);
    v.field_if(topic.hold_left.count() > 0, "hold_left_ns", topic.hold_left);
    v.field_if(topic.restart_period.count() > 0, "restart_period_ns", topic.restart_period);
    v.optional_name("restarting", topic.restarting);
    v.field("compacting", topic.compacting);
    v.field("writers", topic.writers);
    v.field("readers", topic.readers);
    v.field("publishers", topic.publishers);
    v.field("state", topic.state, enum_up_to<TopicState{topic_state_count - 1}>);
    v.optional_name("reason", topic.reason);
    v.optional_name("cure", topic.cure);
    v.optional_name("rule", topic.rule);
    v.field("damaged_files", topic.damaged_files);
    v.field("synced", topic.synced);
    v.field_if(topic.unpublished.count() >= 0, "unpublished_ns", topic.unpublished);
    v.field("instances", topic.instances);
    v.field("stored", topic.stored);
    v.field("duplicates", topic.duplicates);
    v.field("evicted", topic.evicted);
    v.field("replayed", topic.replayed);
    v.field("resent", topic.resent);
    v.field("crash_cover", topic.crash_cover);
    v.field("withheld", topic.withheld);
    v.optional("protected", topic.is_protected);
    v.optional("until_launch_ends", topic.until_launch_ends);
    v.optional("local_readers", topic.local_readers);
    v.optional("sent_to_fleet", topic.is_sent_to_fleet);
    v.optional("missing", topic.is_missing);
    v.optional("uncovered", topic.is_uncovered);
    const bool has_availability = topic.availability != Availability::unknown;
    v.field_if(has_availability, "availability", topic.availability);
    v.field_if(has_availability, "confined_availability", topic.confined_availability);
    fields(v, topic.media);
    v.field("refused", topic.refused, counts_by_limit);
}

void fields(const Visitor& v, WriterStatus& writer, std::uint32_t domain) {
    v.output("domain", domain);
    v.name("topic", writer.topic);
    v.name("type", writer.type);
    v.field("guid", writer.guid);
    fields(v, writer.owner);
    v.field("alive", writer.alive);
    v.field("retired", writer.retired);
    v.field("received", writer.received);
    v.field("appended", writer.appended);
    v.field("synced", writer.synced);
    v.field("committed", writer.committed);
    v.field("lost", writer.lost);
    v.field("retained_samples", writer.retained_samples);
    v.field("retained_bytes", writer.retained_bytes);
    v.optional("served", writer.is_served);
    v.optional_name("withheld", writer.withheld);
}

static void fields(const Visitor& v, UnowedSamples& unowed) {
    v.field("why", unowed.why);
    v.field("samples", unowed.samples);
}

void fields(const Visitor& v, ReaderStatus& reader, std::uint32_t domain) {
    v.output("domain", domain);
    v.name("topic", reader.topic);
    v.name("type", reader.type);
    v.field("guid", reader.guid);
    v.field("vendor", reader.vendor);
    fields(v, reader.owner);
    v.field("durability", reader.durability);
    v.field("reliable", reader.reliable);
    v.field("owed", reader.owed);
    v.field("sent", reader.sent);
    v.field("acknowledged", reader.acknowledged);
    v.field("not_owed", reader.not_owed);
    v.name("state", reader.state);
    v.optional_name("reason", reader.reason);
    v.optional_name("cure", reader.cure);
    v.field("resent", reader.resent);
    v.optional_name("resend_reason", reader.resend_reason);
    v.optional("match_time_ns", reader.match_time);
}

static void fields(const Visitor& v, LimitStatus& limit, std::uint32_t domain) {
    v.output("domain", domain);
    v.field("limit", limit.limit);
    v.assume(limit.allowed, unlimited);
    v.field("allowed", limit.allowed, count_or_unlimited);
    if (LimitStatus::Use* const use = v.group("used", limit.use)) {
        v.field("used", use->now);
        v.field("highest", use->highest);
    }
    v.field("refused", limit.refused);
}

static void fields(const Visitor& v, MapVersion& map, std::uint32_t domain) {
    fields(v, map.version);
    v.output("domain", domain);
    v.name("topic", map.topic);
    v.name("type", map.type);
    v.field("age_ns", map.age);
    v.optional("replaced_by_put", map.is_replaced_by_put);
    std::string writer = map.writer ? to_string(*map.writer) : "";
    v.optional("writer", writer);
    map.writer = parse_guid(writer);
}

void fields(const Visitor& v, SiteTopics& site) {
    v.field("site_topics", site.count, or_default);
    v.field("outdated_topics", site.outdated, or_default);
    v.optional_name("site_topic", site.only);
}

static void fields(const Visitor& v, BackupStatus& backup) {
    std::string link = backup.is_silent ? "silent" : (backup.down_reason.empty() ? "up" : "down");
    v.field("link", link);
    backup.is_silent = link == "silent";
    v.optional_name("reason", backup.down_reason);
    v.field("sent_topics", backup.sent_topics, or_default);
    v.field("unsent", backup.unsent, names_in("topic"));
    v.optional("age_ns", backup.age, or_default);
    if (v.is_reading() && backup.age) backup.age = std::max(*backup.age, Duration{});
    v.field("overdue", backup.is_overdue);
    fields(v, backup.site);
    v.field("problems", backup.problems);
}

static void fields(const Visitor& v, DamagedVersion& version) {
    v.name("topic", version.topic);
    v.field("number", version.number, or_default);
    v.name("file", version.file);
    v.field("pinned", version.is_pinned);
    v.field("corrupt", version.is_corrupt);
}

static void fields(const Visitor& v, DomainConcern& concern) {
    v.name("topic", concern.topic);
    v.field("text", concern.text);
    v.field("cure", concern.cure);
}

static void fields(const Visitor& v, DiscoveryServerStatus& server) {
    v.name("address", server.address);
    v.field("connected", server.connected);
    v.field("participants", server.participants);
}

static void fields(const Visitor& v, SyncState& state) {
    if (const auto text = v.text(name(state))) state = sync_state_named(*text);
}

static void fields(const Visitor& v, OtherDaemonStatus& other) {
    v.name("host", other.host);
    v.field("participant", other.participant);
    v.field("priority", other.priority);
    v.field("state", other.state);
    v.field("silence_ns", other.silence);
    v.optional("name", other.name, or_default);
    v.optional("declined_topics", other.declined_topics, or_default);
}

// Without the domain's tables, which are members of the reply itself.
static void fields(const Visitor& v, DomainStatus& domain) {
    v.field("domain", domain.domain);
    v.field("ingest_prefix", domain.ingest_prefix);
    v.field("replay_prefix", domain.replay_prefix);
    v.field("participants", domain.participants);
    v.optional("hidden", domain.hidden, or_default);
    v.optional("missed_names", domain.missed_names, or_default);
    v.field("addresses", domain.addresses, or_default);
    std::uint64_t of_writers = 0;
    for (const WriterStatus& writer : domain.writers)
        of_writers += unsynced(writer);
    domain.unsynced = std::max(domain.unsynced, of_writers);
    v.field("unsynced", domain.unsynced);
    v.field("disk_bytes", domain.disk_bytes);
    v.field("memory_bytes", domain.memory_bytes);
    v.field("queue_depth", domain.queue_depth);
    v.field("open_files", domain.open_files);
    v.field("datagrams_received", domain.datagrams_received);
    v.field("datagrams_sent", domain.datagrams_sent);
    v.field("malformed", domain.malformed);
    v.field("failed_syncs", domain.failed_syncs);
    v.field("compactions", domain.compactions);
    v.field("datagrams_dropped", domain.datagrams_dropped);
    fields(v, domain.media);
    if (DiskSpace* const space = v.group("free_bytes", domain.disk_space)) {
        v.field("free_bytes", space->free, or_default);
        v.field("reserve_bytes", space->reserve, or_default);
        v.field("quota_left_bytes", space->quota_left, or_default);
    }
    v.optional("damaged_versions", domain.damaged_versions);
    v.optional("concerns", domain.concerns);
    v.optional("backup", domain.backup);
    v.optional_name("clock", domain.clock);
    v.optional_name("host", domain.host);
    v.field("discovery_servers", domain.discovery_servers);
    v.field_if(!domain.other_daemons.empty(), "other_daemons", domain.other_daemons);
}

void fields(const Visitor& v, ServiceStatus& status, Command command) {
    v.field("daemon_version", status.version);
    v.field("pid", status.pid);
    v.field("uptime_ns", status.uptime);
    v.name("store_directory", status.store_directory);
    v.name("runtime_directory", status.runtime_directory);
    v.name("rules_directory", status.rules_directory);
    v.optional_name("domains_origin", status.domains_origin);
    v.field("sync", status.sync);
    v.field_if(status.sync == SyncPolicy::interval, "sync_interval_ns", status.sync_interval);
    v.field("network_lease_ns", status.network_lease);
    v.field("started_ns", status.started);
    v.field("recovery_ns", status.recovery);
    v.field("config_in_force", status.config_in_force);
    v.field("log_lines_dropped", status.log_lines_dropped);
    v.optional("restart_pending", status.restart_pending);
    v.field("domains", status.domains);

    const auto table = [&](bool is_written, const char* key, auto rows) {
        v.field_if(is_written, key, status.domains, rows_of_domains(rows));
    };
    const bool all = command == Command::status;
    const bool has_maps = std::ranges::any_of(
        status.domains, [](const DomainStatus& domain) { return !domain.map_versions.empty(); });
    table(all || command == Command::topics, "topics", &DomainStatus::topics);
    table(all || command == Command::topics, "not_kept", &DomainStatus::not_kept);
    table(all || command == Command::writers, "writers", &DomainStatus::writers);
    table(all || command == Command::readers, "readers", &DomainStatus::readers);
    table(command == Command::limits, "limits", &DomainStatus::limits);
    const bool has_departed = std::ranges::any_of(status.domains, [](const DomainStatus& domain) {
        return !domain.departed_readers.empty();
    });
    table(all && has_departed, "departed_readers", &DomainStatus::departed_readers);
    table(all && has_maps, "map_versions", &DomainStatus::map_versions);
}

void fields(const Visitor& v, ServiceStatus& status) {
    fields(v, status, Command::status);
}

}  // namespace durability::control
