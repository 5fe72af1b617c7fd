// What ROS 2 says of its nodes, as it comes from the wire.
#include "service/ros/ros_graph.hpp"

#include "support/ros_graph.hpp"
#include "support/service_context.hpp"
#include "support/test_peers.hpp"

#include <catch2/catch.hpp>

namespace ros_graph_test {

using namespace durability;
using namespace durability::test;

namespace {

const GuidPrefix process{{1, 0x10, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}};
const Guid reader{process, EntityId{0x1204}};
const Guid map{process, EntityId{0x1303}};
const Guid goal{process, EntityId{0x1403}};

participant::ParticipantOptions options_of(std::uint8_t which) {
    participant::ParticipantOptions options;
    options.own.guid = {prefix(which), entity::participant};
    options.own.metatraffic_unicast = options.own.default_unicast = {locator(which)};
    options.own.builtin_endpoints = discovery::builtin_endpoint::own;
    options.spdp.announce_to = {locator(0)};
    return options;
}

// The daemon's graph, and processes with the two endpoints of ros_discovery_info.
struct RosSystem : ServiceContext {
    void start(std::uint8_t which) {
        auto& peer = peers.try_emplace(which, options_of(which)).first->second;
        discovery::EndpointData data = endpoint({prefix(which), writer_entity});
        data.topic = "ros_discovery_info";
        data.type = "rmw_dds_common::msg::dds_::ParticipantEntitiesInfo_";
        peer.add_writer(data);
        data.guid.entity = reader_entity;
        peer.add_reader(data);
        peer.start(now.mono);
        run();
    }
    void name(std::uint8_t which, const std::vector<RosNode>& nodes, std::size_t size = 16) {
        rtps::Change change;
        change.payload = participant_info(prefix(which), nodes, size);
        peers.at(which).say(std::move(change));
        run();
    }
    void run() {
        for (int step = 0; step < 100; ++step) {
            now.mono += std::chrono::milliseconds{10};
            graph.tick(now);
            ingest.tick(now.mono);
            while (const auto sent = ingest.next_transmit()) {
                for (auto& [which, peer] : peers)
                    to_peer(which, sent->datagram);
            }
            for (auto& [which, peer] : peers) {
                peer.tick(now.mono);
                while (const auto sent = peer.next_transmit())
                    to_daemon(which, sent->datagram);
            }
        }
    }
    void to_daemon(std::uint8_t from, ByteView datagram) {
        ingest.receive(datagram, locator(from), now.mono);
        while (const auto event = ingest.next_event()) {
            if (const auto* found = std::get_if<discovery::WriterFound>(&*event))
                graph.on_writer_found(found->data, now);
            if (const auto* found = std::get_if<discovery::ReaderFound>(&*event))
                graph.on_reader_found(found->data, now);
        }
        for (const auto& sample : std::exchange(ingest.samples(), {}))
            graph.take(sample, now);
    }
    void to_peer(std::uint8_t which, ByteView datagram) {
        auto& peer = peers.at(which);
        peer.receive(datagram, locator(0), now.mono);
        while (const auto event = peer.next_event()) {
            if (const auto* found = std::get_if<discovery::WriterFound>(&*event))
                peer.match_writer(reader_entity, found->data, {}, now.mono);
            if (const auto* found = std::get_if<discovery::ReaderFound>(&*event))
                peer.match_own_writer(found->data, now.mono);
        }
        for (const auto& sample : std::exchange(peer.samples(), {})) {
            if (!sample.irrelevant)
                sizes[which].insert(
                    service::decode_participant_nodes(sample.payload.view()).value().guid_size);
        }
    }

    participant::Participant ingest{options_of(0)};
    participant::Participant replay{options_of(9)};
    service::RosGraph graph{context, ingest, replay, "robot"};
    std::map<std::uint8_t, participant::Participant> peers;
    std::map<std::uint8_t, std::set<std::size_t>> sizes;  // of the Gids that each peer received
};

}  // namespace

TEST_CASE("each participant gets Gids of the size that it writes, and none before it writes") {
    RosSystem ros;
    ros.start(1);
    ros.name(1, {{"/", "iron"}}, 16);
    ros.start(2);
    CHECK(ros.sizes[2].empty());
    ros.name(2, {{"/", "humble"}}, 24);
    CHECK(ros.sizes[1] == std::set<std::size_t>{16});
    CHECK(ros.sizes[2] == std::set<std::size_t>{24});
}

TEST_CASE("a participant is a tool if all its nodes are those of the ros2 command") {
    using Kind = service::RosGraph::Kind;
    RosSystem ros;
    ros.start(2);
    CHECK(ros.graph.kind_of(prefix(1)) == Kind::not_ros);
    CHECK(ros.graph.kind_of(prefix(2)) == Kind::pending);
    ros.name(2, {});
    CHECK(ros.graph.kind_of(prefix(2)) == Kind::pending);
    ros.name(2, {{"/r1", "_ros2cli_17"}});
    ros.name(2, {});
    CHECK(ros.graph.kind_of(prefix(2)) == Kind::tool);
    ros.name(2, {{"/r1", "_ros2cli_17"}, {"/", "map_server"}});
    CHECK(ros.graph.kind_of(prefix(2)) == Kind::node);
}

TEST_CASE("endpoints are those of the node that ROS 2 names, in both sizes of GUID") {
    const std::size_t size = GENERATE(16U, 24U);
    const Buffer payload = participant_info(
        process, {{"/", "map_server", {reader}, {map}}, {"/robot1", "a", {}, {goal}}}, size);
    const auto nodes = service::decode_participant_nodes(payload);
    REQUIRE(nodes.has_value());
    CHECK(nodes->participant == process);
    CHECK(nodes->endpoints == std::map<Guid, std::string>{{reader, "/map_server"},
                                                          {map, "/map_server"},
                                                          {goal, "/robot1/a"}});
    for (std::size_t length = 0; length < payload.size(); ++length) {
        CAPTURE(length);
        // The beginning of a long GUID reads like a short one and no nodes.
        const auto part = service::decode_participant_nodes(ByteView(payload).first(length));
        CHECK((!part || part->endpoints.empty()));
    }
}

TEST_CASE("a participant without nodes says so, and nobody speaks for others") {
    const std::size_t size = GENERATE(16U, 24U);
    const auto none = service::decode_participant_nodes(participant_info(process, {}, size));
    REQUIRE(none.has_value());
    CHECK(none->endpoints.empty());
    const Guid foreign{GuidPrefix{{9, 9}}, map.entity};
    CHECK_FALSE(service::decode_participant_nodes(
                    participant_info(process, {{"/", "n", {}, {foreign}}}, size))
                    .has_value());
}

TEST_CASE("a participant of Fast DDS may speak for others of its process") {
    const GuidPrefix agent{{1, 0x0f, 3, 4, 5, 6, 7, 8, 1}};
    const GuidPrefix client{{1, 0x0f, 3, 4, 5, 6, 7, 8, 2}};
    const GuidPrefix other_process{{1, 0x0f, 3, 4, 5, 6, 7, 9, 2}};
    CHECK(service::may_speak_for(agent, client));
    CHECK_FALSE(service::may_speak_for(agent, other_process));
    GuidPrefix sibling = process;
    sibling.octets[11] = 13;
    CHECK(service::may_speak_for(process, process));
    CHECK_FALSE(service::may_speak_for(process, sibling));
}

}  // namespace ros_graph_test
