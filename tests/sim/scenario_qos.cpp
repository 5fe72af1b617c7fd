#include "sim/scenario_qos.hpp"

#include <array>

namespace durability::test {
namespace {

History history_of(int depth) {
    if (depth == oracle::keep_all) return {HistoryKind::keep_all, 1};
    return {HistoryKind::keep_last, depth};
}

EndpointChoice choice_of(const oracle::Topic& topic, const oracle::Endpoint& endpoint) {
    static const std::array<std::vector<std::string>, 5> partitions{
        {{}, {"p1"}, {"p2"}, {"p1", "p2"}, {"p*"}}};
    EndpointChoice choice;
    choice.topic = topic_name(topic);
    choice.durability = static_cast<DurabilityKind>(endpoint.durability);
    choice.depth = endpoint.depth;
    choice.applies_depth = true;
    choice.keyed = topic.keys > 0;
    choice.partitions = partitions.at(static_cast<std::size_t>(endpoint.partitions));
    if (topic.has_versions) {
        choice.type = "std_msgs::msg::dds_::String_";
        const char digit = endpoint.version == 1 ? 'a' : 'b';
        choice.user_data = "typehash=RIHS01_" + std::string(64, digit) + ";";
    }
    return choice;
}

void set_topic_policies(const oracle::Topic& topic, EndpointQos& qos) {
    if (topic.is_exclusive) qos.ownership = OwnershipKind::exclusive;
    if (topic.is_by_source) qos.destination_order = DestinationOrderKind::by_source_timestamp;
}

void set_writer_policies(const oracle::Topic& topic,
                         const oracle::Writer& writer,
                         discovery::EndpointData& data) {
    const bool is_cyclone = writer.vendor == oracle::Vendor::cyclone;
    set_topic_policies(topic, data.qos);
    data.qos.ownership_strength = writer.strength;
    if (writer.lifespan != oracle::never)
        data.qos.lifespan = {static_cast<std::int32_t>(writer.lifespan / 1s), 0};
    // Cyclone DDS takes the history for late readers from DURABILITY_SERVICE.
    if (writer.durability >= oracle::Durability::transient) {
        data.qos.durability_service.emplace().history = history_of(topic.depth);
    } else if (is_cyclone) {
        data.qos.durability_service.emplace().history = history_of(writer.depth);
    }
    data.autodispose = is_cyclone && writer.autodispose;
    if (!writer.has_persistence_guid()) return;
    GuidPrefix lasting;
    lasting.octets.fill(static_cast<std::uint8_t>(0x70 + writer.program));
    data.persistence_guid = Guid{lasting, data.guid.entity};
}

}  // namespace

std::string topic_name(const oracle::Topic& topic) {
    return topic.has_versions ? "rt/state" : "state";
}

Config config_of(const oracle::Scenario& scenario) {
    const oracle::Topic& topic = scenario.topic;
    TopicRule rule;
    rule.topic = topic_name(topic);
    // The secured applications of the simulator do not describe their types.
    if (scenario.is_secured && topic.keys > 0) rule.key = {"int32"};
    if (topic.has_rule) {
        rule.serve = ServeKind::transient_local;
        rule.contract.history = ContractHistory::keep_all;
        if (topic.depth != oracle::keep_all) {
            rule.contract.history = ContractHistory::keep_last;
            rule.contract.depth = topic.depth;
        }
        if (topic.has_writer_scope) rule.contract.scope = ContractScope::writer;
    }
    if (topic.is_on_disk) rule.storage = StorageChoice::disk;
    Config config;
    if (topic.has_rule || topic.is_on_disk || !rule.key.empty()) config.topics = {rule};
    return config;
}

VendorId vendor_of(const oracle::Endpoint& endpoint) {
    return endpoint.vendor == oracle::Vendor::cyclone ? vendor::eclipse : vendor::eprosima;
}

EndpointChoice writer_choice(const oracle::Topic& topic, const oracle::Writer& writer) {
    EndpointChoice choice = choice_of(topic, writer);
    choice.adjust = [=](auto& data) { set_writer_policies(topic, writer, data); };
    return choice;
}

EndpointChoice reader_choice(const oracle::Topic& topic, const oracle::Reader& reader) {
    EndpointChoice choice = choice_of(topic, reader);
    choice.adjust = [=](auto& data) { set_topic_policies(topic, data.qos); };
    return choice;
}

}  // namespace durability::test
