#include "service/topics/match_healer.hpp"

#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "service/core/retractions.hpp"
#include "service/topics/stall_monitor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace durability::service {
namespace {

// The names of other endpoints begin with a topic, which is never empty.
constexpr std::string_view alias_mark =
    "\x1f"
    "alias ";
// A change reaches the network one step after it was given to the store.
constexpr Duration healing_step = Retractions::store_timeout;
constexpr int most_healing_attempts = 4;
constexpr Duration longest_alias_probe_delay = std::chrono::seconds{30};
constexpr std::size_t most_healings = 1'024;

}  // namespace

std::string MatchHealer::name_of(const Key& key, int attempt) {
    return fmt::format("{}{} {}", alias_mark, attempt, to_string(Guid{key.process, key.reader}));
}

std::optional<std::pair<MatchHealer::Key, int>> MatchHealer::parse(std::string_view name) {
    if (!name.starts_with(alias_mark) || name.size() < alias_mark.size() + 2) return std::nullopt;
    const int attempt = name[alias_mark.size()] - '0';
    const auto guid = parse_guid(name.substr(alias_mark.size() + 2));
    if (!guid || attempt < 0 || attempt > most_healing_attempts) return std::nullopt;
    return std::pair{Key{guid->entity, guid->prefix}, attempt};
}

void MatchHealer::start(MonoTime now) {
    std::set<EntityId> readers;
    for (const auto& [name, id] : context_.entities.all(Side::ingest)) {
        if (const auto alias = parse(name)) {
            healings_[alias->first].aliases[alias->second] = id;
        } else {
            readers.insert(id);
        }
    }
    for (auto& [key, healing] : healings_) {
        healing.expires =
            readers.contains(key.reader) ? after(now, context_.config.network_lease) : now;
        apply(key, healing);
    }
    drop_obsolete(now);
}

void MatchHealer::tick(MonoTime now) {
    drop_obsolete(now);
    if (now < next_step_) return;
    next_step_ = after(now, healing_step);
    for (auto& [key, healing] : healings_) {
        // A process that is out of reach may still keep samples for its aliases.
        if (ingest_.spdp().knows_process(key.process))
            healing.expires = after(now, Timing::lost_process);
        if (healing.is_changed) apply(key, healing);
        if (healing.attempts() > 0) advance(key, healing, now);
    }
    for (const Guid& writer : stalls_.suspect_matches())
        attempt(writer, now);
    is_busy_ = std::ranges::any_of(healings_, [now](const auto& entry) {
        return entry.second.is_changed || now < entry.second.next_attempt;
    });
}

std::optional<MatchHealer::Key> MatchHealer::key_of(const Guid& writer, MonoTime now) const {
    const ServedGroup* group = context_.groups.of_writer(writer);
    const discovery::RemoteParticipant* owner = ingest_.spdp().find(writer.prefix);
    // A discovery server would pass the alias, and the dispose, to all its clients.
    if (group == nullptr || owner == nullptr || owner->is_client() ||
        now >= after(owner->heard, StallMonitor::timeout))
        return std::nullopt;
    const auto* reader = ingest_.reader_data(group->writers.at(writer).ingest_reader);
    // A new VOLATILE reader would get a GAP for the samples that the old one is waiting for.
    if (reader == nullptr || reader->qos.durability == DurabilityKind::volatile_)
        return std::nullopt;
    return Key{reader->guid.entity, discovery::process_of(owner->data)};
}

void MatchHealer::attempt(const Guid& writer, MonoTime now) {
    const auto key = key_of(writer, now);
    if (!key || (healings_.size() >= most_healings && !healings_.contains(*key))) return;
    Healing& healing = healings_[*key];
    if (now < healing.next_attempt || healing.attempts() == most_healing_attempts) return;
    // An outage must not use up the attempts.
    if (healing.attempts() > 0 && !ingest_.is_reader_acknowledged_by(writer.prefix, key->reader))
        return;
    const int number = healing.attempts() + 1;
    const EntityKind kind =
        key->reader.is_keyed() ? EntityKind::reader_with_key : EntityKind::reader_no_key;
    healing.aliases[number] = context_.claim(Side::ingest, name_of(*key, number), kind);
    healing.is_changed = true;
    healing.next_attempt = after(now, StallMonitor::timeout * (1 << number));
    healing.next_probe = now;
    healing.probe_delay = {};
    healing.expires = after(now, Timing::lost_process);
}

void MatchHealer::apply(const Key& key, Healing& healing) {
    std::vector<EntityId> ids;
    if (!healing.aliases.contains(0)) ids.push_back(key.reader);
    for (const auto& [attempt, id] : healing.aliases)
        ids.push_back(id);
    ingest_.set_aliases(key, std::move(ids));
    healing.is_changed = false;
}

std::vector<Guid> MatchHealer::writers_of(const Key& key) const {
    std::vector<Guid> writers;
    const discovery::EndpointData* reader = ingest_.reader_data(key.reader);
    if (reader == nullptr) return writers;
    for (const ServedGroup* group : context_.groups.of_topic(parent_topic(reader->topic))) {
        for (const auto& [guid, writer] : group->writers) {
            if ((writer.ingest_reader == key.reader || writer.ingest_reader == entity::unknown) &&
                ingest_.aliases().process_of(guid.prefix) == key.process)
                writers.push_back(guid);
        }
    }
    return writers;
}

// Cyclone DDS keeps nothing for a reader that it wrote before their match.
bool MatchHealer::needs_older_readers(const Guid& writer, EntityId newest) const {
    const auto status = ingest_.writer_status(writer);
    const auto match = ingest_.alias_match(writer);
    return !status || match.alias != newest || stalls_.of_writer(writer) != nullptr ||
           status->committed < std::min(match.last, status->announced_last);
}

void MatchHealer::advance(const Key& key, Healing& healing, MonoTime now) {
    const EntityId newest = healing.newest();
    std::vector<Guid> writers = writers_of(key);
    if (writers.empty()) return;
    std::erase_if(writers, [&](const Guid& one) { return !needs_older_readers(one, newest); });
    if (writers.empty()) {
        // In this order, the newest alias is stored wherever the daemon is killed.
        retract(healing, newest);
        const std::string name = name_of(key, 0);
        context_.entities.restore(Side::ingest, name, newest);
        context_.save(store::RecordKind::identity, entity_key(Side::ingest, name), encode(newest));
        healing.aliases.erase(0);
        release_names(key, healing);
        healing.aliases = {{0, newest}};
        healing.is_changed = true;
    } else if (now >= healing.next_probe) {
        healing.probe_delay =
            std::clamp(healing.probe_delay * 2, healing_step, longest_alias_probe_delay);
        healing.next_probe = after(now, healing.probe_delay);
        for (const Guid& writer : writers)
            ingest_.request_heartbeat(writer, now);
    }
}

void MatchHealer::retract(const Healing& healing, EntityId kept) {
    for (const auto& [attempt, id] : healing.aliases) {
        if (id != kept) context_.retract(Side::ingest, id);
    }
}

void MatchHealer::release_names(const Key& key, const Healing& healing) {
    for (const auto& [attempt, id] : healing.aliases)
        context_.release(Side::ingest, name_of(key, attempt));
}

void MatchHealer::drop_obsolete(MonoTime now) {
    std::erase_if(healings_, [&](const auto& entry) {
        const auto& [key, healing] = entry;
        if (now < healing.expires &&
            !context_.entities.retracted(Side::ingest).contains(key.reader))
            return false;
        retract(healing);
        release_names(key, healing);
        ingest_.set_aliases(key, {});
        return true;
    });
}

}  // namespace durability::service
