#include "service/ingest/reader_table.hpp"

#include "discovery/matching.hpp"
#include "model/ros_names.hpp"
#include "service/core/endpoint_names.hpp"
#include "service/peers/peer_services.hpp"
#include "service/rules/contract_resolver.hpp"

#include <algorithm>
#include <tuple>

namespace durability::service {
namespace {

// The name of a reader begins with its topic.
std::vector<discovery::EndpointData*> readers_of_topic(
    std::map<std::string, discovery::EndpointData>& readers, const std::string& topic) {
    std::vector<discovery::EndpointData*> found;
    for (auto at = readers.lower_bound(topic); at != readers.end() && at->first.starts_with(topic);
         ++at) {
        if (at->second.topic == topic) found.push_back(&at->second);
    }
    return found;
}

}  // namespace

// Groups share a reader, which requests the weakest durability that the rule serves. DURABILITY is
// immutable, so after a rule has become wider, the weaker groups get a reader of their own.
ReaderTable::ReaderName ReaderTable::name_reader(const GroupKey& key,
                                                 const TopicRule* rule,
                                                 ReliabilityKind reliability) const {
    const DurabilityKind offered = key.durability;
    const std::string shared = reader_name(key, reliability);
    const std::string apart = reader_name_apart(shared, offered);
    if (const auto known = readers_.find(shared); known != readers_.end()) {
        const DurabilityKind requests = known->second.qos.durability;
        return requests <= offered ? ReaderName{shared, requests} : ReaderName{apart, offered};
    }
    if (context_.entities.all(Side::ingest).contains(apart)) return {apart, offered};
    DurabilityKind requests = weakest_served(rule);
    if (requests > offered) return {apart, offered};
    const auto has_own_reader = [&](DurabilityKind kind) {
        return context_.entities.all(Side::ingest).contains(reader_name_apart(shared, kind));
    };
    if (has_own_reader(DurabilityKind::transient_local))
        requests = std::max(requests, DurabilityKind::transient);
    if (has_own_reader(DurabilityKind::transient)) requests = DurabilityKind::persistent;
    return {shared, requests};
}

EntityId ReaderTable::claim(const GroupKey& key, const std::string& name) {
    return context_.claim(
        Side::ingest, name, key.keyed ? EntityKind::reader_with_key : EntityKind::reader_no_key);
}

discovery::EndpointData ReaderTable::describe(const GroupKey& key,
                                              EntityId id,
                                              ReliabilityKind reliability) const {
    discovery::EndpointData data;
    data.guid = {participant_.spdp().own().guid.prefix, id};
    data.participant = participant_.spdp().own().guid;
    data.vendor = vendor::own;
    data.topic = key.topic;
    data.type = key.type;
    data.qos.reliability = reliability;
    data.qos.history = History{HistoryKind::keep_all, 1};
    data.qos.partitions = discovery::partitions_to_match(key.partitions);
    data.qos.ownership = key.ownership;
    // A writer may hint at any delay: a reader that asks for none matches only those that do not.
    data.qos.latency_budget = infinite_qos_duration;
    data.qos.representations = {representation_xcdr1, representation_xcdr2};
    return data;
}

EntityId ReaderTable::reader_for(const ServedGroup& group,
                                 const std::string& topic,
                                 ReliabilityKind reliability) {
    GroupKey key = group.meta.key;
    key.topic = topic;
    const auto [description, requests] = name_reader(key, group.rule, reliability);
    if (const auto known = readers_.find(description); known != readers_.end()) {
        participant_.refresh_audience(known->second.guid.entity);
        return known->second.guid.entity;
    }

    const EntityId id = claim(key, description);
    discovery::EndpointData data = describe(key, id, reliability);
    data.qos.durability = requests;
    if (ros_topic_of_dds(key.topic)) data.qos.user_data = own_user_data(group.meta);
    data.qos.user_data = marks_.user_data_of(data);
    participant_.add_reader(data, audience_of(key.topic));
    readers_.emplace(description, data);
    attach_known_writers(data);
    return id;
}

// A writer matches every reader that its participant knows of, and a tool that waits for one
// subscriber would publish at once. So crash cover shows its reader only to recorded publishers.
bool ReaderTable::is_announced_to(const std::string& topic, const GuidPrefix& peer) const {
    const std::vector<ServedGroup*>& groups = context_.groups.of_topic(parent_topic(topic));
    // Without a group, the reader is that of a standby writer.
    return groups.empty() || std::ranges::any_of(groups, [&](const ServedGroup* group) {
               const auto writer = group->writers.lower_bound({peer, {}});
               return !group->policy.is_cover() ||
                      (writer != group->writers.end() && writer->first.prefix == peer);
           });
}

discovery::Audience ReaderTable::audience_of(const std::string& topic) const {
    return [this, topic](const GuidPrefix& peer) { return is_announced_to(topic, peer); };
}

void ReaderTable::refresh_marks(MonoTime now) {
    for (const std::string& topic : marks_.take_changed(now)) {
        for (discovery::EndpointData* reader : readers_of_topic(readers_, topic)) {
            Buffer user_data = marks_.user_data_of(*reader);
            if (user_data == reader->qos.user_data) continue;
            reader->qos.user_data = std::move(user_data);
            participant_.announce_change(*reader, audience_of(topic));
        }
    }
    const auto is_informed = [this](const discovery::EndpointData& writer) {
        return std::ranges::all_of(readers_of_topic(readers_, writer.topic), [&](const auto* one) {
            return discovery::match(writer, *one) != discovery::MismatchReason::none ||
                   participant_.is_reader_acknowledged_by(writer.guid.prefix, one->guid.entity);
        });
    };
    for (const discovery::EndpointData* writer : marks_.release(is_informed, now)) {
        if (context_.groups.of_writer(writer->guid) == nullptr) attach_echoes(*writer);
    }
}

void ReaderTable::refresh_audiences() {
    for (const auto& [name, reader] : readers_)
        participant_.refresh_audience(reader.guid.entity);
}

void ReaderTable::attach_known_writers(const discovery::EndpointData& reader) {
    for (const Guid& guid : participant_.sedp().of_topic(reader.topic)) {
        const discovery::EndpointData* writer = participant_.sedp().find_writer(guid);
        if (writer == nullptr ||
            discovery::match(*writer, reader) != discovery::MismatchReason::none)
            continue;
        // An echo would acknowledge the samples of a writer that is about to be recorded.
        const bool is_recorded = context_.groups.of_writer(guid) != nullptr ||
                                 is_service(participant_, guid.prefix, ServiceRole::replay);
        if (!is_recorded || participant_.writer_status(guid))
            participant_.match_echo(reader.guid.entity, *writer);
    }
}

void ReaderTable::attach_echoes(const discovery::EndpointData& writer, EntityId recording) {
    if (recording == entity::unknown && marks_.delays(writer.guid)) return;
    for (const discovery::EndpointData* reader : readers_of_topic(readers_, writer.topic)) {
        if (reader->guid.entity == recording) continue;
        if (discovery::match(writer, *reader) != discovery::MismatchReason::none) continue;
        participant_.match_echo(reader->guid.entity, writer);
    }
}

// The next run uses another id, because a discovery server does not match a disposed one again.
void ReaderTable::withdraw_cover() {
    std::erase_if(readers_, [this](const auto& entry) {
        const auto& [name, reader] = entry;
        const std::vector<ServedGroup*>& groups =
            context_.groups.of_topic(parent_topic(reader.topic));
        const auto is_cover = [](const ServedGroup* group) { return group->policy.is_cover(); };
        if (groups.empty() || !std::ranges::all_of(groups, is_cover)) return false;
        participant_.remove(reader.guid.entity);
        context_.retract(Side::ingest, reader.guid.entity);
        context_.entities.retire(Side::ingest, name);
        std::ignore = context_.claim(
            Side::ingest,
            name,
            reader.is_keyed() ? EntityKind::reader_with_key : EntityKind::reader_no_key);
        return true;
    });
}

void ReaderTable::retract(const std::string& name, EntityId id) {
    participant_.remove(id);
    readers_.erase(name);
    context_.retract(Side::ingest, id);
    context_.release(Side::ingest, name);
}

}  // namespace durability::service
