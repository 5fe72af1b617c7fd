// Replies as they are written: the snapshot of a service, and what was done.
#include "control/json.hpp"
#include "control/protocol.hpp"
#include "control/rows.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace durability::control {
namespace {

Json limit(std::uint64_t value) {
    return value == unlimited ? Json("unlimited") : Json(value);
}

Json delay(std::chrono::nanoseconds value) {
    return value == std::chrono::nanoseconds::max() ? Json("infinite") : Json(value.count());
}

Json contract_json(const Contract& contract) {
    Json json;
    json["history"] = name(contract.history);
    json["depth"] = contract.depth;
    json["max_samples"] = limit(contract.max_samples);
    json["max_instances"] = limit(contract.max_instances);
    json["max_samples_per_instance"] = limit(contract.max_samples_per_instance);
    json["cleanup_delay_ns"] = delay(contract.cleanup_delay);
    json["scope"] = name(contract.scope);
    json["max_bytes"] = limit(contract.max_bytes);
    json["max_age_ns"] = delay(contract.max_age);
    json["cleanup"] = name(contract.cleanup);
    return json;
}

void put_media(Json& json, const StorageMedia& media) {
    if (media.is_store_in_memory) json["store_in_memory"] = true;
    if (media.is_runtime_on_disk) json["runtime_on_disk"] = true;
}

}  // namespace

void put_if_any(Json& json, const char* key, const std::string& text) {
    if (!text.empty()) put_name(json, key, text);
}

void put_owner(Json& json, const EndpointOwner& owner) {
    put_if_any(json, "node", owner.node);
    put_if_any(json, "program", owner.program);
    put_if_any(json, "host", owner.host);
    if (owner.silence.count() >= 0) json["silence_ns"] = owner.silence.count();
    put_if_any(json, "end", owner.end);
    if (owner.ended.count() >= 0) json["ended_ns"] = owner.ended.count();
}

Json topic_json(std::uint32_t domain, const TopicStatus& topic) {
    Json json;
    json["domain"] = domain;
    put_name(json, "topic", topic.topic);
    put_name(json, "type", topic.type);
    json["keyed"] = topic.keyed;
    Json partitions = Json::array();
    for (const std::string& partition : topic.partitions) {
        Json one;
        put_name(one, "name", partition);
        partitions.push_back(std::move(one));
    }
    json["partitions"] = std::move(partitions);
    json["representation"] = topic.representation;
    json["durability"] = name(topic.durability);
    json["storage"] = name(topic.storage);
    json["contract"] = contract_json(topic.contract);
    json["contract_source"] = name(topic.contract_source);
    json["retained_samples"] = topic.retained_samples;
    json["retained_bytes"] = topic.retained_bytes;
    json["disk_bytes"] = topic.disk_bytes;
    json["dead_bytes"] = topic.dead_bytes;
    json["disk_written_bytes"] = topic.disk_written;
    json["disk_written_bytes_per_day"] = topic.disk_written_per_day;
    if (topic.flush.count() > 0) json["flush_ns"] = topic.flush.count();
    if (topic.hold_left.count() > 0) json["hold_left_ns"] = topic.hold_left.count();
    if (topic.restart_period.count() > 0) json["restart_period_ns"] = topic.restart_period.count();
    put_if_any(json, "restarting", topic.restarting);
    json["compacting"] = topic.compacting;
    json["writers"] = topic.writers;
    json["readers"] = topic.readers;
    json["publishers"] = topic.publishers;
    json["state"] = name(topic.state);
    put_if_any(json, "reason", topic.reason);
    put_if_any(json, "cure", topic.cure);
    put_if_any(json, "rule", topic.rule);
    json["damaged_files"] = topic.damaged_files;
    json["synced"] = topic.synced;
    if (topic.unpublished.count() >= 0) json["unpublished_ns"] = topic.unpublished.count();
    json["instances"] = topic.instances;
    json["stored"] = topic.stored;
    json["duplicates"] = topic.duplicates;
    json["evicted"] = topic.evicted;
    json["replayed"] = topic.replayed;
    json["resent"] = topic.resent;
    json["crash_cover"] = topic.crash_cover;
    json["withheld"] = topic.withheld;
    json["degraded"] = topic.degraded;
    if (topic.is_protected) json["protected"] = true;
    if (topic.until_launch_ends) json["until_launch_ends"] = true;
    if (topic.local_readers) json["local_readers"] = true;
    if (topic.is_sent_to_fleet) json["sent_to_fleet"] = true;
    if (topic.is_missing) json["missing"] = true;
    if (topic.availability != Availability::unknown) {
        json["availability"] = name(topic.availability);
        json["confined_availability"] = name(topic.confined_availability);
    }
    put_media(json, topic.media);
    Json refused = Json::object();
    for (const LimitCount& one : topic.refused)
        refused[one.limit] = one.samples;
    json["refused"] = std::move(refused);
    return json;
}

Json writer_json(std::uint32_t domain, const WriterStatus& writer) {
    Json json;
    json["domain"] = domain;
    put_name(json, "topic", writer.topic);
    put_name(json, "type", writer.type);
    json["guid"] = to_string(writer.guid);
    put_owner(json, writer.owner);
    json["alive"] = writer.alive;
    json["retired"] = writer.retired;
    json["received"] = writer.received;
    json["appended"] = writer.appended;
    json["synced"] = writer.synced;
    json["committed"] = writer.committed;
    json["lost"] = writer.lost;
    json["rejected"] = writer.rejected;
    json["retained_samples"] = writer.retained_samples;
    json["retained_bytes"] = writer.retained_bytes;
    if (writer.is_served) json["served"] = true;
    put_if_any(json, "withheld", writer.withheld);
    return json;
}

Json reader_json(std::uint32_t domain, const ReaderStatus& reader) {
    Json json;
    json["domain"] = domain;
    put_name(json, "topic", reader.topic);
    put_name(json, "type", reader.type);
    json["guid"] = to_string(reader.guid);
    json["vendor"] = reader.vendor;
    put_owner(json, reader.owner);
    json["durability"] = name(reader.durability);
    json["reliable"] = reader.reliable;
    json["owed"] = reader.owed;
    json["sent"] = reader.sent;
    json["acknowledged"] = reader.acknowledged;
    Json not_owed = Json::array();
    for (const UnowedSamples& unowed : reader.not_owed) {
        Json one;
        one["why"] = unowed.why;
        one["samples"] = unowed.samples;
        not_owed.push_back(std::move(one));
    }
    json["not_owed"] = std::move(not_owed);
    put_name(json, "state", reader.state);
    put_if_any(json, "reason", reader.reason);
    put_if_any(json, "cure", reader.cure);
    json["resent"] = reader.resent;
    put_if_any(json, "resend_reason", reader.resend_reason);
    return json;
}

namespace {

Json limit_json(std::uint32_t domain, const LimitStatus& limit) {
    Json json;
    json["domain"] = domain;
    json["limit"] = limit.limit;
    json["allowed"] = control::limit(limit.allowed);
    if (limit.use) {
        json["used"] = limit.use->now;
        json["highest"] = limit.use->highest;
    }
    json["refused"] = limit.refused;
    return json;
}

Json domain_json(const DomainStatus& domain) {
    Json json;
    json["domain"] = domain.domain;
    json["ingest_prefix"] = to_string(domain.ingest_prefix);
    json["replay_prefix"] = to_string(domain.replay_prefix);
    json["participants"] = domain.participants;
    if (!domain.hidden.empty()) json["hidden"] = domain.hidden;
    if (!domain.missed_names.empty()) json["missed_names"] = domain.missed_names;
    json["addresses"] = domain.addresses;
    std::uint64_t waiting = 0;
    for (const WriterStatus& writer : domain.writers)
        waiting += unsynced(writer);
    json["unsynced"] = std::max(domain.unsynced, waiting);
    json["disk_bytes"] = domain.disk_bytes;
    json["memory_bytes"] = domain.memory_bytes;
    json["queue_depth"] = domain.queue_depth;
    json["open_files"] = domain.open_files;
    json["datagrams_received"] = domain.datagrams_received;
    json["datagrams_sent"] = domain.datagrams_sent;
    json["malformed"] = domain.malformed;
    json["failed_syncs"] = domain.failed_syncs;
    json["compactions"] = domain.compactions;
    json["datagrams_dropped"] = domain.datagrams_dropped;
    put_media(json, domain.media);
    put_health(json, domain);
    put_if_any(json, "clock", domain.clock);
    put_if_any(json, "host", domain.host);
    Json servers = Json::array();
    for (const DiscoveryServerStatus& server : domain.discovery_servers) {
        Json one;
        put_name(one, "address", server.address);
        one["connected"] = server.connected;
        one["participants"] = server.participants;
        servers.push_back(std::move(one));
    }
    json["discovery_servers"] = std::move(servers);
    return json;
}

template <class Rows, class MakeJson>
void append_rows(Json& array, std::uint32_t domain, const Rows& rows, MakeJson make) {
    for (const auto& row : rows)
        array.push_back(make(domain, row));
}

}  // namespace

std::string encode_pending(const std::vector<std::string>& options) {
    Json data;
    data["restart_pending"] = options;
    return to_text(data);
}

std::string encode_data(Command command, const ServiceStatus& status) {
    Json data;
    data["daemon_version"] = status.version;
    data["pid"] = status.pid;
    data["uptime_ns"] = status.uptime.count();
    put_name(data, "store_directory", status.store_directory);
    put_name(data, "runtime_directory", status.runtime_directory);
    put_name(data, "rules_directory", status.rules_directory);
    if (!status.domains_origin.empty()) put_name(data, "domains_origin", status.domains_origin);
    data["sync"] = sync_name(status.sync);
    if (status.sync == SyncPolicy::interval)
        data["sync_interval_ns"] = status.sync_interval.count();
    data["network_lease_ns"] = status.network_lease.count();
    data["started_ns"] = status.started.count();
    data["recovery_ns"] = status.recovery.count();
    data["config_in_force"] = status.config_in_force;
    data["log_lines_dropped"] = status.log_lines_dropped;
    if (!status.restart_pending.empty()) data["restart_pending"] = status.restart_pending;
    Json domains = Json::array();
    Json topics = Json::array();
    Json writers = Json::array();
    Json readers = Json::array();
    Json not_kept = Json::array();
    Json limits = Json::array();
    Json map_versions = Json::array();
    const bool all = command == Command::status;
    for (const DomainStatus& domain : status.domains) {
        domains.push_back(domain_json(domain));
        if (all || command == Command::topics) {
            append_rows(topics, domain.domain, domain.topics, topic_json);
            append_rows(not_kept, domain.domain, domain.not_kept, topic_json);
        }
        if (all || command == Command::writers)
            append_rows(writers, domain.domain, domain.writers, writer_json);
        if (all || command == Command::readers)
            append_rows(readers, domain.domain, domain.readers, reader_json);
        append_rows(limits, domain.domain, domain.limits, limit_json);
        append_rows(map_versions, domain.domain, domain.map_versions, map_version_json);
    }
    data["domains"] = std::move(domains);
    if (all || command == Command::topics) {
        data["topics"] = std::move(topics);
        data["not_kept"] = std::move(not_kept);
    }
    if (all || command == Command::writers) data["writers"] = std::move(writers);
    if (all || command == Command::readers) data["readers"] = std::move(readers);
    if (command == Command::limits) data["limits"] = std::move(limits);
    if (all && !map_versions.empty()) data["map_versions"] = std::move(map_versions);
    return to_text(data);
}

std::string encode_data(const std::vector<Event>& events, std::string_view run) {
    Json rows = Json::array();
    for (const Event& event : events) {
        Json row;
        row["number"] = event.number;
        row["event"] = name(event.kind);
        row["severity"] = name(severity(event.kind));
        row["time_ns"] = event.wall.count();
        row["suppressed"] = event.suppressed;
        Json fields = Json::object();
        for (const auto& [key, value] : event.fields)
            put_name(fields, std::string(key).c_str(), value);
        row["fields"] = std::move(fields);
        row["line"] = to_line(event);
        rows.push_back(std::move(row));
    }
    Json data;
    data["run"] = run;
    data["events"] = std::move(rows);
    return to_text(data);
}

std::string encode_text(std::string_view text) {
    Json data;
    data["text"] = text;
    return to_text(data);
}

std::string encode_data(const PurgeOutcome& outcome) {
    Json data;
    data["groups"] = outcome.groups;
    data["samples"] = outcome.samples;
    data["latched"] = outcome.latched;
    data["damaged_files"] = outcome.damaged_files;
    data["writer_known"] = outcome.writer_known;
    data["keyed"] = outcome.keyed;
    data["versions"] = outcome.versions;
    data["pinned_versions"] = outcome.pinned_versions;
    if (outcome.kept_pins > 0) data["kept_pins"] = outcome.kept_pins;
    return to_text(data);
}

std::string encode_data(const CompactionOutcome& outcome) {
    Json data;
    data["groups"] = outcome.groups;
    data["files"] = outcome.files;
    data["disk_bytes"] = outcome.disk_bytes;
    data["dead_bytes"] = outcome.dead_bytes;
    return to_text(data);
}

std::string encode_data(const InstanceList& list) {
    Json rows = Json::array();
    for (const InstanceStatus& instance : list.instances) {
        Json row;
        row["domain"] = instance.domain;
        put_name(row, "topic", instance.topic);
        put_name(row, "type", instance.type);
        if (!instance.key.empty()) put_name(row, "key", instance.key);
        row["key_hash"] = instance.key_hash;
        row["state"] = instance.state;
        row["samples"] = instance.samples;
        row["operations"] = instance.operations;
        Json writers = Json::array();
        for (const Guid& writer : instance.writers)
            writers.push_back(to_string(writer));
        row["writers"] = std::move(writers);
        row["received_ns"] = instance.received_ns;
        rows.push_back(std::move(row));
    }
    Json data;
    data["groups"] = list.groups;
    data["keyed"] = list.keyed;
    data["total"] = list.total;
    data["instances"] = std::move(rows);
    return to_text(data);
}

std::string encode_reply(std::string_view data) {
    return fmt::format(R"({{"version":{},"ok":true,"data":{}}})", protocol_version, data);
}

std::string encode_reply(const Error& error) {
    Json json;
    json["version"] = protocol_version;
    json["ok"] = false;
    json["error"] = error.text();
    json["reason"] = name(error.code);
    json["exit"] = exit_status(error.code);
    return to_text(json);
}

}  // namespace durability::control
