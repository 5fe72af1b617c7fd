#include "service/ros/ros_graph.hpp"

#include "base/byte_reader.hpp"
#include "base/byte_writer.hpp"
#include "discovery/matching.hpp"
#include "discovery/peer_facts.hpp"
#include "model/ros_names.hpp"
#include "model/rtps_time.hpp"
#include "wire/cdr.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace durability::service {
namespace {

constexpr std::string_view graph_topic = "ros_discovery_info";
constexpr std::string_view graph_type = "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_";
// The names under which the entity ids are stored. A reader's partitions follow its name.
constexpr std::string_view graph_reader_name = "ros_discovery_info";
constexpr std::string_view graph_writer_name = "ros_discovery_info writer";
constexpr std::string_view partitions_mark = "ros_discovery_info in ";
constexpr std::size_t most_graph_readers = 64;
constexpr std::size_t guid_size = 16;
constexpr std::size_t guid_size_of_humble = 24;

Guid read_guid(ByteReader& in, std::size_t size) {
    const auto octets = in.octets<guid_size>();
    in.skip(size - guid_size);
    return guid_from_octets(octets);
}

std::optional<ParticipantNodes> decode(ByteView body, std::endian order, std::size_t size) {
    ByteReader in(body, order);
    ParticipantNodes result;
    result.guid_size = size;
    result.participant = read_guid(in, size).prefix;
    in.align(4);
    const std::uint32_t nodes = in.u32();
    for (std::uint32_t i = 0; i < nodes && in.ok(); ++i) {
        const std::string space = wire::read_text(in);
        const std::string& name = result.names.emplace_back(wire::read_text(in));
        const std::string node = (space.ends_with('/') ? space : space + "/") + name;
        if (i == 0) result.first_node = node;
        // Readers, then writers.
        for (int list = 0; list < 2; ++list) {
            in.align(4);
            const std::uint32_t endpoints = in.u32();
            for (std::uint32_t n = 0; n < endpoints && in.ok(); ++n)
                result.endpoints[read_guid(in, size)] = node;
        }
    }
    // What is left is padding.
    const bool is_whole = in.ok() && in.remaining() < 4;
    const bool is_own = std::ranges::all_of(result.endpoints, [&](const auto& entry) {
        return entry.first.prefix == result.participant;
    });
    return is_whole && is_own ? std::optional(std::move(result)) : std::nullopt;
}

// A transform listener adds a node of its own to any program.
bool are_tool_nodes(const std::vector<std::string>& names) {
    return std::ranges::any_of(names, is_tool_node) &&
           std::ranges::all_of(names, [](const std::string& name) {
               return is_tool_node(name) || name.starts_with("transform_listener_impl_");
           });
}

// Many topics may come at once.
constexpr Duration pause_before_speaking = std::chrono::milliseconds{200};

void write_guids(ByteWriter& out, const std::vector<Guid>& guids, std::size_t size) {
    out.align(4);
    out.u32(static_cast<std::uint32_t>(guids.size()));
    for (const Guid& guid : guids) {
        out.bytes(to_octets(guid));
        out.zeros(size - guid_size);
    }
}

}  // namespace

std::string hidden_node_name(std::string_view host, const GuidPrefix& participant) {
    std::string name(host);
    const auto is_forbidden = [](char c) {
        return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9');
    };
    std::ranges::replace_if(name, is_forbidden, '_');
    return "_durabilityd_" + name + "_" + to_hex(ByteView(participant.octets).last(3));
}

Buffer encode_own_node(const OwnNode& node, std::size_t size) {
    Buffer payload;
    wire::encode_encapsulation(payload, {wire::encapsulation::cdr_le});
    ByteWriter out(payload);
    out.bytes(to_octets(Guid{node.participant, entity::participant}));
    out.zeros(size - guid_size);
    out.u32(1);
    wire::write_text(out, node.space);
    wire::write_text(out, node.name);
    write_guids(out, node.readers, size);
    write_guids(out, node.writers, size);
    return payload;
}

std::optional<ParticipantNodes> decode_participant_nodes(ByteView payload) {
    const auto encapsulation = wire::decode_encapsulation(payload);
    if (!encapsulation) return std::nullopt;
    const ByteView body = payload.subspan(wire::encapsulation_size);
    auto nodes = decode(body, encapsulation->order(), guid_size);
    return nodes ? nodes : decode(body, encapsulation->order(), guid_size_of_humble);
}

bool may_speak_for(const GuidPrefix& speaker, const GuidPrefix& participant) {
    // Vendor, host, process (GuidPrefix_t::is_on_same_process_as()).
    constexpr std::size_t octets_of_process = 8;
    return speaker == participant ||
           (discovery::is_fastdds(speaker) && std::equal(speaker.octets.begin(),
                                                         speaker.octets.begin() + octets_of_process,
                                                         participant.octets.begin()));
}

bool RosGraph::owns(std::string_view name) {
    return name == graph_reader_name || name == graph_writer_name ||
           name.starts_with(partitions_mark);
}

void RosGraph::on_writer_found(const discovery::EndpointData& writer, Now now) {
    if (writer.topic != graph_topic || writer.type != graph_type) return;
    if (type_hash_.empty() && !types::type_hash_in(writer.qos.user_data).empty()) {
        // Humble ignores the hash; later releases warn about endpoints without one.
        type_hash_ = types::type_hash_in(writer.qos.user_data);
        for (const auto& [partitions, id] : readers_)
            participant_.announce_change(endpoint(id, partitions));
        if (writer_ != entity::unknown) participant_.announce_change(endpoint(writer_));
    }
    read_partitions_of(writer);
    bool is_matched = false;
    for (const auto& [partitions, id] : readers_) {
        if (!discovery::partitions_match(writer.qos.partitions, partitions)) continue;
        if (std::exchange(is_matched, true)) {
            participant_.match_echo(id, writer);
        } else {
            participant_.match_writer(id, writer, {}, now.mono);
        }
    }
}

void RosGraph::read_partitions_of(const discovery::EndpointData& writer) {
    const std::vector<std::string>& partitions = writer.qos.partitions;
    const auto matches = [&](const auto& reader) {
        return discovery::partitions_match(partitions, reader.first);
    };
    if (std::ranges::any_of(readers_, matches) || readers_.size() == most_graph_readers) return;
    std::vector<std::string> read = discovery::partitions_to_match(partitions);
    const std::string name = read.empty()
                                 ? std::string(graph_reader_name)
                                 : fmt::format("{}{}", partitions_mark, fmt::join(read, "\x1e"));
    if (readers_.contains(read)) return;
    const EntityId id = context_.claim(Side::ingest, name, EntityKind::reader_no_key);
    participant_.add_reader(endpoint(id, read));
    // The writers that another reader records would wait for this one's acknowledgements.
    for (const Guid& guid : participant_.sedp().of_topic(writer.topic)) {
        const discovery::EndpointData* other = participant_.sedp().find_writer(guid);
        if (other != nullptr && participant_.writer_status(guid) &&
            discovery::partitions_match(other->qos.partitions, read))
            participant_.match_echo(id, *other);
    }
    readers_.emplace(std::move(read), id);
}

discovery::EndpointData RosGraph::endpoint(EntityId id, std::vector<std::string> partitions) const {
    discovery::EndpointData data;
    data.guid = {participant_.spdp().own().guid.prefix, id};
    data.participant = participant_.spdp().own().guid;
    data.vendor = vendor::own;
    data.topic = graph_topic;
    data.type = graph_type;
    data.qos.durability = DurabilityKind::transient_local;
    data.qos.reliability = ReliabilityKind::reliable;
    data.qos.history = {HistoryKind::keep_last, 1};
    data.qos.representations = {representation_xcdr1};
    data.qos.user_data = type_hash_;
    data.qos.partitions = std::move(partitions);
    return data;
}

void RosGraph::begin_to_speak(const GuidPrefix& listener, std::size_t size, Now now) {
    if (!context_.config.compatibility.ros_node) return;
    if (!guid_sizes_.try_emplace(listener, size).second) return;
    if (writer_ == entity::unknown) {
        writer_ =
            context_.claim(Side::ingest, std::string(graph_writer_name), EntityKind::writer_no_key);
        participant_.add_writer(endpoint(writer_));
    }
    for (const Guid& guid : participant_.sedp().of_topic(std::string(graph_topic))) {
        if (guid.prefix != listener) continue;
        if (const auto* reader = participant_.sedp().find_reader(guid))
            on_reader_found(*reader, now);
    }
}

// Both layouts have the same sequence numbers, so the readers of a Cyclone DDS process, which share
// one position, can be matched at different times.
void RosGraph::on_reader_found(const discovery::EndpointData& reader, Now now) {
    const auto size = guid_sizes_.find(reader.guid.prefix);
    if (size != guid_sizes_.end() && reader.topic == graph_topic && reader.type == graph_type &&
        discovery::partitions_match({}, reader.qos.partitions))
        participant_.match_own_writer(reader, now.mono, size->second == guid_size_of_humble);
}

void RosGraph::on_participant_lost(const GuidPrefix& participant) {
    nodes_.erase(participant);
    guid_sizes_.erase(participant);
}

RosGraph::Kind RosGraph::kind_of(const GuidPrefix& participant) const {
    if (const auto known = nodes_.find(participant); known != nodes_.end())
        return known->second.kind;
    const std::set<Guid>& endpoints = participant_.sedp().of_topic(std::string(graph_topic));
    for (auto guid = endpoints.lower_bound({participant, entity::unknown});
         guid != endpoints.end() && guid->prefix == participant;
         ++guid) {
        const discovery::EndpointData* writer = participant_.sedp().find_writer(*guid);
        if (writer != nullptr && writer->type == graph_type) return Kind::pending;
    }
    return Kind::not_ros;
}

std::string RosGraph::first_node_of(const GuidPrefix& participant) const {
    const auto known = nodes_.find(participant);
    return known == nodes_.end() ? std::string() : known->second.first;
}

void RosGraph::tick(Now now) {
    if (writer_ == entity::unknown) return;
    const std::pair announced{participant_.sedp().last_number(), replay_.sedp().last_number()};
    if (announced != said_behind_ && due_ == MonoTime::max())
        due_ = after(now.mono, pause_before_speaking);
    if (now.mono < due_) return;
    due_ = MonoTime::max();
    said_behind_ = announced;
    const bool is_hidden = context_.config.compatibility.ros_node_names == RosNodeNames::hidden;
    OwnNode ingest{participant_.prefix(), "/", is_hidden ? hidden_name_ : "durabilityd"};
    for (const auto& [name, id] : context_.entities.all(Side::ingest))
        (id.is_writer() ? ingest.writers : ingest.readers).push_back({ingest.participant, id});
    say(ingest, now);
    OwnNode replay = is_hidden ? OwnNode{replay_.prefix(), "/", hidden_name_ + "_replay"}
                               : OwnNode{replay_.prefix(), "/durabilityd", "replay"};
    for (const auto& [name, id] : context_.entities.all(Side::replay))
        replay.writers.push_back({replay.participant, id});
    say(replay, now);
}

void RosGraph::say(const OwnNode& node, Now now) {
    Buffer payload = encode_own_node(node, guid_size);
    Buffer& said = said_[node.participant];
    if (payload == said) return;
    said = payload;
    rtps::Change change;
    change.payload = std::move(payload);
    change.alternative_payload = encode_own_node(node, guid_size_of_humble);
    change.source_timestamp = to_timestamp(now.wall);
    change.instance.emplace();
    std::ranges::copy(node.participant.octets, change.instance->begin());
    participant_.say(std::move(change));
}

void RosGraph::take(const rtps::ReceivedSample& sample, Now now) {
    const auto status = participant_.writer_status(sample.writer);
    if (!status || readers_.empty()) return;
    participant_.committed(sample.writer, sample.number, now.mono);
    if (sample.irrelevant) return;
    auto told = decode_participant_nodes(sample.payload.view());
    if (!told || !may_speak_for(sample.writer.prefix, told->participant)) return;
    begin_to_speak(sample.writer.prefix, told->guid_size, now);
    // The one it speaks for may not have been met yet, may be gone, or may be made up.
    if (nodes_.size() >= context_.config.limits.remote_participants) {
        std::erase_if(nodes_, [this](const auto& entry) {
            return participant_.spdp().find(entry.first) == nullptr;
        });
    }
    Nodes& nodes = nodes_[told->participant];
    // A process that shuts down removes its nodes first, and keeps its kind.
    if (!told->names.empty()) {
        const Kind kind = are_tool_nodes(told->names) ? Kind::tool : Kind::node;
        if (std::exchange(nodes.kind, kind) != kind && kind == Kind::tool) has_new_tool_ = true;
        nodes.first = told->first_node;
    }
    auto& known = nodes.of_endpoint;
    for (const auto& [endpoint, node] : told->endpoints) {
        const auto before = known.find(endpoint);
        if (before == known.end() || before->second != node) news_.push_back(endpoint);
    }
    known = std::move(told->endpoints);
}

const std::string& RosGraph::node_of(const Guid& endpoint) const {
    static const std::string unknown;
    const auto participant = nodes_.find(endpoint.prefix);
    if (participant == nodes_.end()) return unknown;
    const auto node = participant->second.of_endpoint.find(endpoint);
    return node == participant->second.of_endpoint.end() ? unknown : node->second;
}

}  // namespace durability::service
