#include "service/core/served_groups.hpp"

#include "types/topic_keys.hpp"

#include "model/ros_names.hpp"

#include <algorithm>
#include <limits>

namespace durability::service {
namespace {

// The most samples of one instance that a reader can get. HISTORY is immutable, and some
// subscribers size their own history by it, so it must also hold the samples of writers that are
// still to come.
std::int32_t replay_depth(const GroupMeta& meta) {
    const Contract& contract = meta.contract;
    // A TRANSIENT_LOCAL writer may bring a depth of its own.
    const bool has_one_depth = contract.history == ContractHistory::keep_last &&
                               contract.scope == ContractScope::topic &&
                               meta.key.durability != DurabilityKind::transient_local;
    std::uint64_t depth = has_one_depth ? contract.depth : contract.max_samples;
    // Subscribers add up the depths of their publishers, and may allocate that many samples.
    constexpr std::uint64_t generous_depth = 10'000;
    if (depth == unlimited && contract.history == ContractHistory::keep_last)
        depth = std::max(contract.depth, generous_depth);
    if (contract.scope != ContractScope::topic) depth = std::max(depth, Limits{}.retired_writers);
    return static_cast<std::int32_t>(
        std::clamp<std::uint64_t>(depth, 1, std::numeric_limits<std::int32_t>::max()));
}

}  // namespace

bool ServedGroup::is_contested(const SourceWriter& writer, const Guid& author) const {
    if (meta.key.ownership != OwnershipKind::exclusive) return false;
    return author != writer.source || !returning.empty() ||
           std::ranges::any_of(writers, [&](const auto& entry) {
               const SourceWriter& other = entry.second;
               return &other != &writer &&
                      other.data.qos.ownership_strength >= writer.data.qos.ownership_strength;
           });
}

// With a key or a DEADLINE, the ruling depends on the sample.
bool ServedGroup::is_outranked(const SourceWriter& writer) const {
    if (meta.key.ownership != OwnershipKind::exclusive || meta.key.keyed ||
        to_duration(meta.qos.deadline) != infinite_duration)
        return false;
    return std::ranges::any_of(writers, [&](const auto& entry) {
        const SourceWriter& other = entry.second;
        return other.samples > other.samples_at_lapse.value_or(0) &&
               other.last_unregister == SequenceNumber{} &&
               other.data.qos.ownership_strength > writer.data.qos.ownership_strength;
    });
}

bool ServedGroup::is_relayed(const Guid& source) const {
    return std::ranges::any_of(writers, [&](const auto& entry) {
        return entry.second.relayed.origins().contains(source);
    });
}

bool ServedGroup::has_writer_of(const Guid& source) const {
    return std::ranges::any_of(writers,
                               [&](const auto& entry) { return entry.second.source == source; });
}

ServedGroup* ServedGroups::find(const GroupKey& key) const {
    const auto found = groups_.find(key);
    return found == groups_.end() ? nullptr : found->second.get();
}

ServedGroup* ServedGroups::find(GroupHandle handle) {
    const auto found = handles_.find(handle);
    return found == handles_.end() ? nullptr : found->second;
}

ServedGroup* ServedGroups::of_writer(const Guid& writer) {
    const auto found = writers_.find(writer);
    return found == writers_.end() ? nullptr : found->second;
}

ServedGroup& ServedGroups::add(GroupMeta meta) {
    auto group = std::make_unique<ServedGroup>();
    group->meta = std::move(meta);
    ServedGroup& added = *group;
    topics_[added.meta.key.topic].push_back(&added);
    groups_.emplace(added.meta.key, std::move(group));
    return added;
}

void ServedGroups::remove(ServedGroup& group) {
    for (const auto& [guid, writer] : group.writers)
        writers_.erase(guid);
    if (find(group.handle) == &group) handles_.erase(group.handle);
    const auto topic = topics_.find(group.meta.key.topic);
    std::erase(topic->second, &group);
    if (topic->second.empty()) topics_.erase(topic);
    const GroupKey key = group.meta.key;
    groups_.erase(key);
}

void ServedGroups::set_open(ServedGroup& group, GroupHandle handle) {
    group.handle = handle;
    group.state = ServedGroup::State::open;
    handles_[handle] = &group;
}

std::uint64_t ServedGroups::samples_taken(const std::string& topic) const {
    std::uint64_t samples = 0;
    for (const ServedGroup* group : of_topic(topic))
        samples += group->samples_taken;
    return samples;
}

const std::vector<ServedGroup*>& ServedGroups::of_topic(const std::string& topic) const {
    static const std::vector<ServedGroup*> none;
    const auto found = topics_.find(topic);
    return found == topics_.end() ? none : found->second;
}

GroupKey group_key(const discovery::EndpointData& writer) {
    GroupKey key;
    key.topic = parent_topic(writer.topic);
    key.type = writer.type;
    key.keyed = writer.is_keyed();
    key.partitions = writer.qos.partitions;
    std::ranges::sort(key.partitions);
    key.partitions.erase(std::unique(key.partitions.begin(), key.partitions.end()),
                         key.partitions.end());
    if (key.partitions.size() == 1 && key.partitions.front().empty()) key.partitions.clear();
    key.representation = offered_representation(writer.qos);
    key.durability = writer.qos.durability;
    key.ownership = writer.qos.ownership;
    key.presentation = writer.qos.presentation;
    return key;
}

Buffer own_user_data(const GroupMeta& meta) {
    const Buffer& said = meta.qos.user_data;
    return ros_topic_of_dds(meta.key.topic) ? types::type_hash_in(said) : said;
}

discovery::EndpointData replay_announcement(const GroupMeta& meta) {
    discovery::EndpointData data;
    data.vendor = vendor::own;
    data.topic = meta.key.topic;
    data.type = meta.key.type;
    data.qos = meta.qos;
    data.qos.durability = meta.key.durability;
    data.qos.user_data = own_user_data(meta);
    // Fast DDS tells the default partition that a writer names from that of one which names none:
    // only the former matches a pattern.
    if (!meta.key.partitions.empty()) data.qos.partitions = meta.key.partitions;
    data.qos.representations = {meta.key.representation};
    data.qos.ownership = meta.key.ownership;
    data.qos.presentation = meta.key.presentation;
    data.qos.reliability = ReliabilityKind::reliable;
    data.qos.ownership_strength = 0;
    data.qos.lifespan = infinite_qos_duration;
    data.qos.history = History{HistoryKind::keep_last, replay_depth(meta)};
    data.disable_positive_acks = meta.disable_positive_acks;
    data.qos.resource_limits = ResourceLimits{};
    data.qos.durability_service.reset();
    // Only what others can ask us about.
    if (!types::has_minimal_type(meta)) data.qos.type_information.clear();
    return data;
}

}  // namespace durability::service
